import type {JSX} from 'preact';
import {useState} from 'preact/hooks';
import {setToken, token} from '../data/requests';
import {useStore} from '../data/store';
import type {Api} from '../data/types';
import {Head} from '../parts/layout';
import {Callout} from '../parts/state';

function TokenForm(): JSX.Element {
  const [text, setText] = useState('');
  const submit = (event: Event): void => {
    event.preventDefault();
    setToken(text.trim().replace(/^Bearer +/, ''));
    setText('');
  };
  return (
    <form onSubmit={submit}>
      <label class="field">
        Token
        <input
          type="password"
          autocomplete="off"
          required
          pattern="\s*(Bearer +)?[!-~]+\s*"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </label>
      <p class="quiet">
        Any bearer token that the meta cluster accepts, such as that of <code>kubectl create token</code>. You see and do only what it may.
        It is forgotten when you close the console's last tab.
      </p>
      <button class="primary">Sign in</button>
    </form>
  );
}

export function SignIn({refusal}: {refusal: Api['Refusal'] | undefined}): JSX.Element {
  const wasRefused = useStore(token) !== '' || refusal?.error.includes('refuses') === true;
  return (
    <div class="sign-in">
      <Head title="Sign in" />
      {wasRefused && (
        <div role="alert">
          <Callout tone="bad" title={refusal?.error} />
        </div>
      )}
      <div class="card padded">
        {refusal?.signIn === 'Token' && <TokenForm />}
        {refusal?.signIn === 'Address' && wasRefused && (
          <p>
            Renew the credentials of your kubeconfig. If they are written in it, start <code>kubectl endstate console</code> again.
          </p>
        )}
        {refusal?.signIn === 'Address' && !wasRefused && (
          <p>
            Open the last address that <code>kubectl endstate console</code> has printed. Each one works once.
          </p>
        )}
        {!refusal?.signIn && (
          <p>
            Your session at the proxy has ended. <button onClick={() => location.reload()}>Load the page again</button>
          </p>
        )}
      </div>
    </div>
  );
}
