// Asks once before an action: with what it would do, and the command that does the same.
import type {JSX} from 'preact';
import {useEffect, useState} from 'preact/hooks';
import {ask, type Reply} from '../data/requests';
import {Store, useStore} from '../data/store';
import type {Api} from '../data/types';
import {Modal} from '../parts/modal';
import {Callout, type Tone} from '../parts/state';
import {chosen, type Chosen, type Field} from './offers';

type Outcome = Reply<Api['Outcome']>;
interface Notice {
  tone: Tone;
  title: string;
  text: string;
}
const lastResult = new Store<Notice | undefined>(undefined);

const printed = (outcome: Api['Outcome']): string =>
  (outcome.output + outcome.notes).replace(/ \((server )?dry run[^)]*\)|^kubectl-endstate: /gm, '').trim();

function Input({field, value, onChange}: {field: Field; value: string; onChange: (value: string) => void}): JSX.Element {
  const changed = (event: {currentTarget: {value: string}}): void => onChange(event.currentTarget.value);
  return (
    <label class="field">
      {field.label}
      {field.choices ? (
        <select value={value} onInput={changed}>
          {field.choices.map(([choice, text]) => (
            <option value={choice}>{text}</option>
          ))}
        </select>
      ) : field.name === 'replicas' ? (
        <input type="number" min={0} value={value} onInput={changed} required />
      ) : (
        <input type="text" value={value} onInput={changed} required={field.required ?? false} />
      )}
    </label>
  );
}

function Preview({of}: {of: Outcome | undefined}): JSX.Element {
  if (!of) return <p class="quiet">Asking what would happen…</p>;
  if (!of.ok)
    return (
      <Callout tone="bad" title="There is no preview">
        {of.body.error}
      </Callout>
    );
  return (
    <>
      {of.body.accepted ? (
        <>
          <h3>What will happen</h3>
          <pre>{[printed(of.body), of.body.consequences?.trimEnd()].filter(Boolean).join('\n\n')}</pre>
        </>
      ) : (
        <Callout tone="bad" title="This can't be done now">
          {printed(of.body)}
        </Callout>
      )}
      <h3>The same in a terminal</h3>
      <pre class="command">{of.body.command}</pre>
    </>
  );
}

function whyNotDone(reply: Outcome): Notice {
  if (reply.status === 409)
    return {tone: 'warn', title: 'Nothing was done', text: 'It has changed since the preview. This is what would happen now.'};
  if (reply.ok) return {tone: 'bad', title: 'It had no effect', text: printed(reply.body)};
  const isLost = reply.status === 0 || reply.status >= 500;
  return {tone: 'bad', title: isLost ? "It isn't known whether it was done" : 'It was refused', text: reply.body.error};
}

function Question({offer}: {offer: Chosen}): JSX.Element {
  const {field} = offer;
  const [value, setValue] = useState(field?.value ?? field?.choices?.[0]?.[0] ?? '');
  const [preview, setPreview] = useState<{value: string; reply: Outcome}>();
  const [problem, setProblem] = useState<Notice>();
  const [isSent, setSent] = useState(false);
  const [round, setRound] = useState(0);
  const request = {...offer.request, ...(field && {[field.name]: field.name === 'replicas' ? Number(value) : value})};
  const isComplete = !field?.required || value.trim() !== '';

  useEffect(() => {
    let isWanted = isComplete;
    const timer = setTimeout(
      () => {
        if (isWanted) void ask<Api['Outcome']>('actions/preview', request).then((reply) => isWanted && setPreview({value, reply}));
      },
      preview ? 250 : 0,
    );
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [value, round]);

  const seen = isComplete && preview?.value === value && preview.reply.ok && preview.reply.body.accepted ? preview.reply.body : undefined;
  useEffect(() => {
    const isRefused = preview !== undefined && !(preview.reply.ok && preview.reply.body.accepted);
    const timer = isRefused ? setTimeout(() => setRound(round + 1), 5000) : undefined;
    return () => clearTimeout(timer);
  }, [preview]);
  const confirm = async (): Promise<void> => {
    if (!seen || isSent) return;
    setSent(true);
    const reply = await ask<Api['Outcome']>('actions', {...request, digest: seen.digest});
    setSent(false);
    if (reply.ok && reply.status < 300) {
      const isTaken = reply.status === 200;
      lastResult.set({
        tone: isTaken ? 'good' : 'wait',
        title: isTaken ? 'Done' : 'Stored, but without effect yet',
        text: printed(reply.body),
      });
      if (chosen.value === offer) chosen.set(undefined);
    } else if (chosen.value === offer) {
      setProblem(whyNotDone(reply));
      setPreview(undefined);
      setRound(round + 1);
    } else {
      lastResult.set(whyNotDone(reply));
    }
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    void confirm();
  };
  const name = [offer.request.namespace, offer.request.name].filter(Boolean).join('/');
  return (
    <Modal label={`${offer.label}: ${name}`} onClose={() => chosen.set(undefined)}>
      <form onSubmit={submit}>
        <h2>
          {offer.label} <span class="quiet">{name}</span>
        </h2>
        <p>{offer.about}</p>
        {field && <Input field={field} value={value} onChange={setValue} />}
        <div class="preview" aria-live="polite">
          {problem && (
            <Callout tone={problem.tone} title={problem.title}>
              {problem.text}
            </Callout>
          )}
          {isComplete && <Preview of={preview?.reply} />}
        </div>
        <div class="buttons">
          <button type="button" onClick={() => chosen.set(undefined)}>
            Close
          </button>
          <button type="submit" class={offer.look === 'danger' ? 'primary danger' : 'primary'} aria-disabled={!seen || isSent}>
            {isSent ? 'Waiting for endstate…' : offer.label}
          </button>
        </div>
      </form>
    </Modal>
  );
}

export function ActionDialog(): JSX.Element {
  const offer = useStore(chosen);
  const result = useStore(lastResult);
  useEffect(() => {
    const timer = result?.tone === 'good' ? setTimeout(() => lastResult.set(undefined), 12_000) : undefined;
    return () => clearTimeout(timer);
  }, [result]);
  return (
    <>
      {offer && <Question offer={offer} />}
      <div class="result" role="status">
        {result && (
          <>
            <Callout tone={result.tone} title={result.title}>
              {result.text}
            </Callout>
            <button onClick={() => lastResult.set(undefined)}>Dismiss</button>
          </>
        )}
      </div>
    </>
  );
}
