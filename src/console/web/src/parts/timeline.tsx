import type {ComponentChildren, JSX} from 'preact';
import {useAsked} from '../data/hooks';
import type {Api, When} from '../data/types';
import {Empty, Loading, Section} from './layout';
import {Icon, type Tone} from './state';
import {Why} from './status';
import {Clock} from './times';

export interface Moment {
  time: When;
  tone: Tone;
  what: ComponentChildren;
}

const longest = 40;

// The events of an object together with what its status remembers, the newest first.
export function Timeline({of, moments}: {of: Api['Metadata']; moments: Moment[]}): JSX.Element {
  const reply = useAsked<Api['Events']>(`events/${of.namespace ?? 'default'}/${of.uid}`, 15, moments.map((m) => m.time).join());
  const events = (reply?.ok ? reply.body.events : []).map((e): Moment => ({
    time: e.firstTime ?? e.time,
    tone: e.type === 'Warning' ? 'warn' : 'idle',
    what: (
      <>
        <Why reason={e.reason} message={e.message} />
        {e.count > 1 && (
          <span class="quiet">
            {' '}
            ({e.count} like it, the last at <Clock of={e.time} />)
          </span>
        )}
      </>
    ),
  }));
  const all = [...moments, ...events].filter((m) => m.time).sort((a, b) => Date.parse(b.time ?? '') - Date.parse(a.time ?? ''));
  return (
    <Section
      title="Timeline"
      beside={
        reply && !reply.ok && <span class="quiet">Without events: {reply.status === 404 ? 'you may not list them' : reply.body.error}</span>
      }
    >
      {all.length > 0 ? (
        <ol class="timeline">
          {all.slice(0, longest).map((m) => (
            <li>
              <Clock of={m.time} />
              <Icon tone={m.tone} />
              <span>{m.what}</span>
            </li>
          ))}
        </ol>
      ) : reply ? (
        <Empty title="Nothing has happened lately" />
      ) : (
        <Loading />
      )}
    </Section>
  );
}
