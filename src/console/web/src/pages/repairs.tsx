// The open Repairs with the common faults, and one Repair.
import type {JSX} from 'preact';
import {Offers, type Offer} from '../actions/offers';
import {useQuery} from '../data/address';
import {withQuery} from '../data/requests';
import type {Api} from '../data/types';
import {number, sentence, spaced} from '../data/words';
import {Empty, Facts, Head, Live, Section} from '../parts/layout';
import {LinkTo, Reason} from '../parts/links';
import {Bar, Callout, Icon, State, toneOf, type Tone} from '../parts/state';
import {conditionOf, Conditions, Held, OutOfSight, Signs, Why} from '../parts/status';
import {Choice, Table} from '../parts/table';
import {Timeline, type Moment} from '../parts/timeline';
import {Age, Took} from '../parts/times';

export const isOpen = (repair: Api['Repair']): boolean => !['Recovered', 'Replaced', 'Cancelled'].includes(repair.status?.phase ?? '');
const faultOf = ({spec}: Api['Repair']): string => [...new Set(spec.signs?.map((sign) => sign.type))].join(', ') || (spec.rule ?? '');

export function CommonFault({of, where}: {of: Api['Suspect']; where?: JSX.Element}): JSX.Element {
  return (
    <Callout
      tone="bad"
      title={
        <>
          {of.scope} {of.value}
          {where}: {number(of.ill)} of {number(of.machines)} machines have broken together
        </>
      }
    >
      It began <Age of={of.startTime} />. None of them is repaired by itself, because they probably have one cause.{' '}
      <Reason of="ScopeSuspected" />
    </Callout>
  );
}

function Subject({of}: {of: Api['Repair']}): JSX.Element {
  const {kind, name} = of.spec.subject;
  return kind === 'ControlPlaneReplica' ? <>{name}</> : <LinkTo kind="Machine" namespace={of.metadata.namespace} name={name} />;
}

export function RepairTable({of}: {of: Api['Repair'][]}): JSX.Element {
  const why = ({status}: Api['Repair']): JSX.Element => {
    const hold = status?.phase === 'NeedsHuman' ? conditionOf(status.conditions, 'Stalled') : status?.blockedBy;
    if (status?.acknowledged)
      return (
        <>
          Acknowledged: <q>{status.acknowledged.text}</q>
        </>
      );
    return hold ? <Why reason={hold.reason} message={hold.message} /> : <>{status?.phase === 'Running' && spaced(status.step ?? '')}</>;
  };
  return (
    <Table
      rows={of}
      columns={[
        ['Repair', (r) => <LinkTo kind="Repair" {...r.metadata} />],
        ['State', (r) => <State of={r.status?.phase ?? 'Pending'} />],
        ['Cluster', (r) => <LinkTo kind="Cluster" namespace={r.metadata.namespace} name={r.spec.clusterName} />],
        ['Fault', faultOf],
        ['Step, or what holds it', why, 'text'],
        ['Age', (r) => <Age of={r.metadata.creationTimestamp} bare />, 'count'],
      ]}
      empty={
        <Empty title="No machine is in repair">
          A RepairPolicy says which faults endstate repairs, and how. A machine's page can start a repair by hand.
        </Empty>
      }
    />
  );
}

export function RepairsPage(): JSX.Element {
  const ended = useQuery().get('ended');
  return (
    <Live<Api['RepairsPage']> path={withQuery('repairs', {ended})} title="Repairs">
      {(page) => (
        <>
          <Head title="Repairs" below={sentence(page.summary)} />
          {page.suspects.map((f) => (
            <CommonFault
              of={f.suspect}
              where={
                <>
                  {' '}
                  of <LinkTo kind="Cluster" namespace={f.namespace} name={f.cluster} />
                </>
              }
            />
          ))}
          <Section
            title="Cases"
            beside={
              <Choice
                name="ended"
                label="Which"
                of={[
                  ['', 'Open'],
                  ['true', 'All'],
                ]}
              />
            }
          >
            {page.hidden.includes('Repair') ? (
              <Empty title="There is no repair that you may list">A RepairPolicy says which faults endstate repairs, and how.</Empty>
            ) : (
              <RepairTable of={page.repairs} />
            )}
            {page.count > page.repairs.length && (
              <p class="padded quiet">
                The first {page.repairs.length} of {number(page.count)}. <code>kubectl endstate repair list -A</code> has all.
              </p>
            )}
          </Section>
        </>
      )}
    </Live>
  );
}

export function momentsOf(repair: Api['Repair']): Moment[] {
  const {history = [], endTime, phase, acknowledged} = repair.status ?? {};
  const link = (
    <LinkTo kind="Repair" {...repair.metadata}>
      Repair
    </LinkTo>
  );
  return [
    {
      time: endTime,
      tone: toneOf(phase),
      what: (
        <>
          {link} has ended: {phase}
        </>
      ),
    },
    {
      time: acknowledged?.time,
      tone: 'idle',
      what: (
        <>
          Acknowledged: <q>{acknowledged?.text}</q>
        </>
      ),
    },
    ...history
      .map((step): Moment => ({
        time: step.endTime ?? step.startTime,
        tone: toneOf(step.result),
        what: (
          <>
            {spaced(step.step ?? '')}: {spaced(step.result ?? 'UnderWay').toLowerCase()} <span class="quiet">{step.message}</span>
          </>
        ),
      }))
      .reverse(),
    {
      time: repair.metadata.creationTimestamp,
      tone: 'warn',
      what: (
        <>
          {link} was opened for {faultOf(repair)}
        </>
      ),
    },
  ];
}

function offersFor(repair: Api['Repair']): (Offer | false)[] {
  const needsPerson = repair.status?.phase === 'NeedsHuman';
  const isOfMachine = repair.spec.subject.kind !== 'ControlPlaneReplica';
  const reason = {name: 'text', label: 'Reason (optional)'} as const;
  return [
    needsPerson && {
      label: 'Acknowledge',
      request: {action: 'acknowledge'},
      look: repair.status?.acknowledged ? undefined : 'primary',
      about: 'Says that you know of it, which silences its alert.',
      field: {name: 'text', label: 'What you know or do', required: true},
    },
    isOfMachine &&
      (needsPerson || repair.status?.phase === 'Held') && {
        label: 'Release',
        request: {action: 'release'},
        about: 'Lets the repair go on with its next step.',
        field: reason,
      },
    isOfMachine &&
      isOpen(repair) && {
        label: 'Cancel repair',
        request: {action: 'cancel'},
        look: 'danger',
        about: 'Ends the repair. A step that has begun is finished first.',
        field: reason,
      },
  ];
}

function Workflow({of}: {of: Api['Repair']}): JSX.Element {
  const {position = 0, phase, history} = of.status ?? {};
  return (
    <ol class="steps">
      {of.spec.workflow?.map((step, i) => {
        const isPresent = i === position && isOpen(of);
        const result = i <= position && !isPresent ? history?.findLast((one) => one.step === step.step)?.result : undefined;
        const tone: Tone = isPresent ? toneOf(phase) : toneOf(result);
        return (
          <li aria-current={isPresent ? 'step' : undefined}>
            <Bar done={isPresent || result ? 1 : 0} all={1} tone={tone} />
            <strong class="state">
              <Icon tone={tone} />
              {spaced(step.step)}
            </strong>
            <span class="quiet">{[step.slot, isPresent ? 'Now' : spaced(result ?? '')].filter(Boolean).join(' · ')}</span>
          </li>
        );
      })}
    </ol>
  );
}

function RepairView({repair, outOfSightSince}: Api['RepairPage']): JSX.Element {
  const {metadata, spec, status} = repair;
  const stalled = conditionOf(status?.conditions, 'Stalled');
  return (
    <>
      <Head
        title={metadata.name}
        above={[
          'Repair',
          metadata.namespace,
          <>
            cluster <LinkTo kind="Cluster" namespace={metadata.namespace} name={spec.clusterName} />
          </>,
        ]}
        state={<State of={status?.phase ?? 'Pending'} pill />}
      >
        <Offers kind="Repair" of={metadata} offers={offersFor(repair)} />
      </Head>
      <OutOfSight since={outOfSightSince} />
      {status?.phase === 'NeedsHuman' ? (
        <Callout
          tone="bad"
          title={
            <>
              It has needed a person for <Age of={status.phaseTime} bare />
            </>
          }
        >
          <Why reason={stalled?.reason} message={stalled?.message} />
        </Callout>
      ) : (
        <Held by={status?.blockedBy} namespace={metadata.namespace} />
      )}
      <Section title="Workflow">
        <Workflow of={repair} />
        <Facts
          of={[
            ['Subject', <Subject of={repair} />],
            ['Rule', [spec.policyRef?.name, spec.rule].filter(Boolean).join('/')],
            ['Asked for by', spec.requestedBy],
            [
              'Acknowledged',
              status?.acknowledged && (
                <>
                  <q>{status.acknowledged.text}</q> <Age of={status.acknowledged.time} />
                </>
              ),
            ],
            [isOpen(repair) ? 'Open for' : 'Took', <Took from={metadata.creationTimestamp} to={status?.endTime} />],
          ]}
        />
      </Section>
      <Signs of={spec.signs} />
      <Timeline of={metadata} moments={momentsOf(repair)} />
      <Conditions of={status?.conditions} />
    </>
  );
}

export function RepairPage({path, name}: {path: string; name: string}): JSX.Element {
  return (
    <Live<Api['RepairPage']> path={path} title={name}>
      {(page) => <RepairView {...page} />}
    </Live>
  );
}
