// What is wrong, as `kubectl endstate status` lists it.
import type {ComponentChildren, JSX} from 'preact';
import {hasPage} from '../data/address';
import {withQuery} from '../data/requests';
import type {Api} from '../data/types';
import {number} from '../data/words';
import {Section} from './layout';
import {LinkTo} from './links';
import {Callout, Icon, State, toneOf, type Tone} from './state';
import {Why} from './status';
import {Age} from './times';

const shownAtOnce = 6;
const urgencyTone = ({urgency}: Api['Concern']): Tone => (urgency === 'Waiting' ? 'wait' : toneOf(urgency));

function Subject({of: {kind, namespace, name}, children}: {of: Api['Concern']; children: ComponentChildren}): JSX.Element {
  if (kind === 'Rack') return <a href={withQuery('/hosts', {q: name, namespace})}>{children}</a>;
  return hasPage(kind) ? <LinkTo {...{kind, namespace, name, children}} /> : <>{children}</>;
}

function Cause({of}: {of: Api['Concern']}): JSX.Element {
  return (
    <>
      <p>
        <Why reason={of.reason} message={of.message} />
      </p>
      <p>
        {of.holdsUp && `It holds up ${of.holdsUp}. `}Next: <code class="next">{of.next}</code>
      </p>
    </>
  );
}

function Concerns({of}: {of: Api['Concern'][]}): JSX.Element {
  return (
    <ul class="concerns">
      {of.map((c) => (
        <li key={c.title + c.namespace + c.name}>
          <State of={c.urgency} tone={urgencyTone(c)} />
          <div>
            <Subject of={c}>
              <strong>{c.title}</strong> <span class="quiet">{[c.namespace, c.name].filter(Boolean).join('/')}</span>
            </Subject>
            <Cause of={c} />
          </div>
          <span class="quiet">
            <Age of={c.since} bare />
          </span>
        </li>
      ))}
    </ul>
  );
}

export function Attention({of, isPartial}: {of: Api['Attention']; isPartial?: boolean}): JSX.Element {
  const rest = of.first.slice(shownAtOnce);
  return (
    <Section title="Needs a person" beside={of.count > 0 && <span class="quiet">{number(of.count)}</span>}>
      {of.count === 0 ? (
        <p class={`padded state ${isPartial ? 'idle' : 'good'}`}>
          <Icon tone={isPartial ? 'idle' : 'good'} />
          {isPartial ? 'Nothing that you may read does.' : 'Nothing does.'}
        </p>
      ) : (
        <Concerns of={of.first.slice(0, shownAtOnce)} />
      )}
      {rest.length > 0 && (
        <details>
          <summary>{number(of.count - shownAtOnce)} more</summary>
          <Concerns of={rest} />
          {of.count > of.first.length && <p class="padded quiet">These are the first {of.first.length}.</p>}
        </details>
      )}
    </Section>
  );
}

export function ServerProblem({of}: {of: Api['Concern'] | null}): JSX.Element | null {
  if (!of) return null;
  const since = of.since && (
    <>
      , for <Age of={of.since} bare />
    </>
  );
  return (
    <Callout
      tone={urgencyTone(of)}
      title={
        <>
          {of.title}
          {since}
        </>
      }
    >
      <Cause of={of} />
    </Callout>
  );
}
