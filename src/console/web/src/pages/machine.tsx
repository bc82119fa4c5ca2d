// A Machine: its packages, signs and host, and one timeline of its events, operations and repairs.
import type {JSX} from 'preact';
import {Offers, rebootOffer} from '../actions/offers';
import type {Api, StatusOf} from '../data/types';
import {Empty, Facts, Head, Live, Section} from '../parts/layout';
import {LinkTo} from '../parts/links';
import {ServerProblem} from '../parts/problems';
import {State, toneOf} from '../parts/state';
import {Conditions, Held, OutOfSight, Signs, Versions, Why} from '../parts/status';
import {Table} from '../parts/table';
import {Timeline, type Moment} from '../parts/timeline';
import {Age} from '../parts/times';
import {hostFacts} from './hosts';
import {isOpen, momentsOf, RepairTable} from './repairs';

const namesByOwner = new Map([
  ['maintenance', 'The drain for a maintenance'],
  ['cluster-info', "The update of its cluster's address and keys"],
]);
const nameOf = (operation: StatusOf<'Machine'>['operation']): string | undefined =>
  namesByOwner.get(operation?.owner ?? '') ?? operation?.step ?? operation?.type;

function operationsOf({metadata, status}: Api['Machine']): Moment[] {
  const {operation, lastOperation} = status ?? {};
  const last = lastOperation?.type === 'Repair' ? undefined : lastOperation; // maintenances have this type, too, and a Repair tells its own
  return [
    {time: operation?.startTime, tone: 'busy', what: <>{nameOf(operation)} has begun</>},
    ...(status?.signs ?? []).map((s): Moment => ({time: s.since, tone: 'warn', what: `Symptom ${s.type} has appeared`})),
    {
      time: last?.endTime,
      tone: toneOf(last?.result),
      what: (
        <>
          {last?.type}: {last?.result?.toLowerCase()}
          {last?.result !== 'Succeeded' && (
            <>
              . <Why reason={last?.reason} message={last?.message} />
            </>
          )}
        </>
      ),
    },
    {time: last?.startTime, tone: 'idle', what: <>{last?.type} has begun</>},
    {time: metadata.creationTimestamp, tone: 'idle', what: 'The Machine was created'},
  ];
}

function MachineView({machine, health, problem, host, repairs, outOfSightSince}: Api['MachinePage']): JSX.Element {
  const {metadata, spec, status} = machine;
  const {namespace} = metadata;
  const set = metadata.labels?.['endstate.dev/set-name'];
  const open = repairs.filter(isOpen);
  return (
    <>
      <Head
        title={metadata.name}
        above={[
          'Machine',
          namespace,
          <>
            cluster <LinkTo kind="Cluster" namespace={namespace} name={spec.clusterName} />
          </>,
          set && (
            <>
              set <LinkTo kind="MachineSet" namespace={namespace} name={set} />
            </>
          ),
        ]}
        state={<State of={health} pill />}
      >
        <Offers
          kind="Machine"
          of={metadata}
          offers={[
            open.length === 0 && host !== null && rebootOffer(metadata.name),
            open.length === 0 && {
              label: 'Start a repair',
              request: {action: 'repair'},
              about: 'Runs the workflow of a rule of its RepairPolicy now, within all budgets.',
              field: {name: 'rule', label: 'Rule (empty: the first one whose symptoms it has)'},
            },
          ]}
        />
      </Head>
      <OutOfSight since={outOfSightSince} />
      <ServerProblem of={problem} />
      <Held by={status?.blockedBy} namespace={namespace} />
      {open.length > 0 && (
        <Section title="Open repair">
          <RepairTable of={open} />
        </Section>
      )}
      <Signs of={status?.signs} />
      <div class="columns">
        <Section title="Machine">
          <Facts
            of={[
              ['Phase', status?.phase],
              [
                'Operation',
                status?.operation && (
                  <>
                    {nameOf(status.operation)}, for <Age of={status.operation.startTime} bare />
                  </>
                ),
              ],
              ['Revision', status?.revision && <code>{status.revision}</code>],
              ['Packages', !status?.packages && <Versions of={spec.packages} />],
              ['Node', status?.nodeRef?.name],
              ['Addresses', status?.addresses?.map((a) => a.address).join(', ')],
              ['Restarts', status?.restarts],
            ]}
          />
        </Section>
        <Section title="Host">
          {host ? (
            <Facts of={[['Name', <LinkTo kind="Host" {...host.metadata} />], ...hostFacts(host)]} />
          ) : (
            <Empty title={status?.hostRef ? `${status.hostRef.name} is gone, or you may not read it` : 'It has no host yet'} />
          )}
        </Section>
      </div>
      {status?.packages && (
        <Section title="Packages">
          <Table
            rows={status.packages}
            columns={[
              ['Slot', (p) => p.name],
              ['State', (p) => <State of={p.state} />],
              ['Installed', (p) => <code>{p.actual?.name}</code>],
              ['Wanted', (p) => <code>{p.desired?.name}</code>],
              ['Message', (p) => (p.reason ?? p.message) && <Why reason={p.reason} message={p.message} />, 'text'],
            ]}
          />
        </Section>
      )}
      <Timeline of={metadata} moments={[...repairs.flatMap(momentsOf), ...operationsOf(machine)]} />
      <Conditions of={status?.conditions} />
    </>
  );
}

export function MachinePage({path, name}: {path: string; name: string}): JSX.Element {
  return (
    <Live<Api['MachinePage']> path={path} title={name}>
      {(page) => <MachineView {...page} />}
    </Live>
  );
}
