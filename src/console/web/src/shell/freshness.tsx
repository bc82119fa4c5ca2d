// Says how old the data is. Stale data is never shown as fresh.
import type {JSX} from 'preact';
import {contact, type Contact} from '../data/live';
import {useStore} from '../data/store';
import {now} from '../data/time';
import type {When} from '../data/types';
import {sentence} from '../data/words';
import {Callout, State} from '../parts/state';
import {Age} from '../parts/times';

const longestSilence = 12_000; // a tab that was hidden, or a laptop that slept, has noticed no loss

function staleness({state, heard, freshness, refusal}: Contact, time: number): {since: When; why: string} | undefined {
  const since = freshness?.staleSince ?? heard;
  if (state === 'lost') return {since, why: refusal?.error ?? ''};
  if (state === 'signedOut') return undefined;
  if (freshness?.why) return {since, why: `${sentence(freshness.why)}.`};
  return heard && time - Date.parse(heard) > longestSilence ? {since, why: 'The connection is being opened again.'} : undefined;
}

export function Pulse(): JSX.Element | null {
  const last = useStore(contact);
  if (staleness(last, useStore(now))) return <State of="NotLive" tone="bad" />;
  if (last.state === 'polling') return <State of="Every 3 s" tone="good" />;
  return last.state === 'live' ? <State of="Live" tone="good" /> : null;
}

export function StaleBanner(): JSX.Element {
  const stale = staleness(useStore(contact), useStore(now));
  return (
    <div class="stale" role="alert">
      {stale && (
        <Callout
          tone="bad"
          title={
            stale.since ? (
              <>
                This is how it was{' '}
                <span aria-live="off">
                  <Age of={stale.since} />
                </span>
              </>
            ) : (
              'There is no data'
            )
          }
        >
          {stale.why} The page recovers by itself.
        </Callout>
      )}
    </div>
  );
}
