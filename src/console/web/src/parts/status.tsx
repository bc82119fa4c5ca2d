// Parts of a status that several kinds have.
import type {JSX} from 'preact';
import {hasPage} from '../data/address';
import type {Api, Condition, Hold, Sign, When} from '../data/types';
import {sentence} from '../data/words';
import {Section} from './layout';
import {LinkTo, Reason} from './links';
import {Callout} from './state';
import {Table} from './table';
import {Age} from './times';

export const conditionOf = (all: Condition[] | undefined, type: string): Condition | undefined => all?.find((c) => c.type === type);
export const isTrue = (all: Condition[] | undefined, type: string): boolean => conditionOf(all, type)?.status === 'True';
export const hasPause = (object: {metadata: Api['Metadata']; spec: {paused?: boolean}}): boolean =>
  object.spec.paused === true || object.metadata.annotations?.['endstate.dev/paused'] !== undefined;

export function Why({reason, message}: {reason?: string | undefined; message?: string | undefined}): JSX.Element {
  return (
    <>
      {sentence(message ?? '')} <Reason of={reason} />
    </>
  );
}

export function Conditions({of}: {of: Condition[] | undefined}): JSX.Element | null {
  if (!of?.length) return null;
  return (
    <details class="card">
      <summary>Conditions ({of.length})</summary>
      <Table
        rows={of}
        columns={[
          ['Condition', (c) => c.type],
          ['Status', (c) => c.status],
          ['Reason', (c) => <Why reason={c.reason} message={c.message} />, 'text'],
          ['Since', (c) => <Age of={c.lastTransitionTime} bare />, 'count'],
        ]}
      />
    </details>
  );
}

export function Stalled({of}: {of: Condition[] | undefined}): JSX.Element | null {
  const stalled = conditionOf(of, 'Stalled');
  if (stalled?.status !== 'True') return null;
  return (
    <Callout
      tone="bad"
      title={
        <>
          Stalled for <Age of={stalled.lastTransitionTime} bare />
        </>
      }
    >
      <Why reason={stalled.reason} message={stalled.message} />
    </Callout>
  );
}

export function Held({by, namespace}: {by: Hold | undefined; namespace: string | undefined}): JSX.Element | null {
  if (!by) return null;
  const {kind} = by;
  const holder =
    hasPage(kind) && by.name ? <LinkTo kind={kind} namespace={kind === 'ReleaseChannel' ? '' : namespace} name={by.name} /> : by.name;
  return (
    <Callout
      tone="warn"
      title={
        <>
          Held
          {by.kind && (
            <>
              {' '}
              by {by.kind} {holder}
            </>
          )}
          {by.since && (
            <>
              {' '}
              for <Age of={by.since} bare />
            </>
          )}
        </>
      }
    >
      <Why reason={by.reason} message={by.message} />
    </Callout>
  );
}

export function OutOfSight({since}: {since: When}): JSX.Element | null {
  if (!since) return null;
  return (
    <Callout
      tone="bad"
      title={
        <>
          The cluster has been unreachable for <Age of={since} bare />
        </>
      }
    >
      What is shown of its machines is as old, and nothing in it is changed or repaired. <Reason of="ConnectionLost" />
    </Callout>
  );
}

export function Signs({of}: {of: Sign[] | undefined}): JSX.Element | null {
  if (!of?.length) return null;
  return (
    <Section title="Symptoms">
      <Table
        rows={of}
        columns={[
          ['Symptom', (s) => (s.status ? `${s.type} is ${s.status}` : s.type)],
          ['Source', (s) => s.source],
          ['Reason', (s) => <Why reason={s.reason} message={s.message} />, 'text'],
          ['Since', (s) => <Age of={s.since} bare />, 'count'],
        ]}
      />
    </Section>
  );
}

export function Tags({of}: {of: (string | undefined)[] | undefined}): JSX.Element {
  return <span class="tags">{of?.map((name) => name && <code>{name}</code>)}</span>;
}

export function Versions({of}: {of: {name: string; versionRef?: {name: string}}[] | undefined}): JSX.Element {
  return <Tags of={of?.map((slot) => slot.versionRef?.name)} />;
}

export function HiddenKinds({of, among}: {of: string[]; among: string[]}): JSX.Element | null {
  const hidden = among.filter((kind) => of.includes(kind));
  return hidden.length ? (
    <p class="quiet note">Not shown, because you may not list them: {hidden.map((kind) => `${kind}s`).join(', ')}.</p>
  ) : null;
}
