// The inventory, and one Host.
import type {ComponentChildren, JSX} from 'preact';
import {useState} from 'preact/hooks';
import {Offers, rebootOffer} from '../actions/offers';
import {go, useQuery} from '../data/address';
import {send, withQuery} from '../data/requests';
import type {Api} from '../data/types';
import {counted, number, spaced} from '../data/words';
import {Empty, Facts, Head, Live, Section} from '../parts/layout';
import {LinkTo} from '../parts/links';
import {ServerProblem} from '../parts/problems';
import {Callout, State, type Tone} from '../parts/state';
import {conditionOf, Conditions, isTrue, Why} from '../parts/status';
import {Choice, Filter, Pager, Table} from '../parts/table';
import {type Moment, Timeline} from '../parts/timeline';

const states: Api['HostState'][] = ['InUse', 'Down', 'Ailing', 'Free', 'NotReady', 'Quarantined', 'Draining', 'Maintenance'];
// The conditions that a Host has only while something is wrong.
const faults: [type: string, tone: Tone, title: string][] = [
  ['HardwareFailed', 'bad', 'A part has failed'],
  ['PartLost', 'bad', 'A part is missing'],
  ['HardwareDegraded', 'warn', 'A part is degraded'],
  ['RepeatedFailures', 'warn', 'It fails again and again'],
];

// A link couldn't carry the viewer's token.
function Download({path}: {path: string}): JSX.Element {
  const [hasFailed, setFailed] = useState(false);
  const save = async (): Promise<void> => {
    const response = await send(path);
    setFailed(!response.ok);
    if (!response.ok) return;
    const link = Object.assign(document.createElement('a'), {href: URL.createObjectURL(await response.blob()), download: 'hosts.csv'});
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  };
  return (
    <button onClick={() => void save().catch(() => setFailed(true))}>
      {hasFailed ? 'The download failed: try again' : 'Download CSV'}
    </button>
  );
}

export function HostsPage(): JSX.Element {
  const query = useQuery();
  const filters = {q: query.get('q'), state: query.get('state'), namespace: query.get('namespace')};
  const labelled = (page: Api['HostsPage'], state: string): [string, ComponentChildren] => [
    state,
    <>
      {spaced(state)} <span class="quiet">{number(page.states[state])}</span>
    </>,
  ];
  return (
    <Live<Api['HostsPage']> path={withQuery('hosts', {...filters, page: query.get('page')})} title="Hosts">
      {(page) => (
        <>
          <Head title="Hosts" below={counted(page.count, 'host')}>
            {page.count > 0 && <Download path={withQuery('hosts', {...filters, format: 'csv'})} />}
          </Head>
          <div class="card">
            {page.namespaces.length > 0 && (
              <div class="tools">
                <Filter label="Filter by any column" />
                {page.namespaces.length > 1 && (
                  <select
                    aria-label="Namespace"
                    value={filters.namespace}
                    onInput={(event) => go(query.with({namespace: event.currentTarget.value}))}
                  >
                    <option value="">All namespaces</option>
                    {page.namespaces.map((name) => (
                      <option>{name}</option>
                    ))}
                  </select>
                )}
                <Choice name="state" label="State" of={[['', 'All'], ...states.map((state) => labelled(page, state))]} />
              </div>
            )}
            <Table
              rows={page.hosts}
              columns={[
                [
                  'Host',
                  (h) => (
                    <>
                      <LinkTo kind="Host" {...h} /> {page.namespaces.length > 1 && <span class="quiet">{h.namespace}</span>}
                    </>
                  ),
                ],
                ['State', (h) => <State of={h.state} />],
                ['Machine', (h) => h.machine && <LinkTo kind="Machine" namespace={h.namespace} name={h.machine} />],
                ['Address', (h) => h.address],
                ['Place', (h) => [h.idc, h.rack].filter(Boolean).join('/')],
                ['Kernel', (h) => h.kernel],
                [
                  'Hardware',
                  (h) => (
                    <>
                      {h.vendor} {h.model} <span class="quiet">{h.serialNumber}</span>
                    </>
                  ),
                  'text',
                ],
              ]}
              empty={
                page.namespaces.length > 0 ? (
                  <Empty title="No host matches">
                    <a href="/hosts">Show all hosts</a>
                  </Empty>
                ) : (
                  <Empty title="There is no host that you may read">
                    <code>kubectl endstate hosts import hosts.csv</code> lists your servers, and{' '}
                    <code>kubectl endstate enrol --all --ssh</code> installs the agent on them.
                  </Empty>
                )
              }
            />
            <Pager page={page.page} pages={page.pages} />
          </div>
        </>
      )}
    </Live>
  );
}

export function hostFacts({spec, status}: Api['Host']): [string, ComponentChildren][] {
  const {idc, room, rack, vendor, model, serialNumber} = spec?.hardware ?? {};
  return [
    ['Address', spec?.address],
    ['Place', [idc, room, rack].filter(Boolean).join('/')],
    ['Hardware', [vendor, model, serialNumber].filter(Boolean).join(' ')],
    [
      'Capacity',
      Object.entries(status?.capacity ?? {})
        .map(([name, amount]) => `${name} ${amount}`)
        .join(', '),
    ],
    ['Kernel', status?.agent?.kernelVersion],
    ['Agent', status?.agent?.version],
    [
      'BMC',
      spec?.bmc && (
        <>
          {spec.bmc.address} <Why reason={status?.bmc?.check?.reason} message={status?.bmc?.check?.message} />
        </>
      ),
    ],
  ];
}

type Parts = NonNullable<NonNullable<Api['Host']['status']>['parts']>;
function partsInWords({processors = 0, memoryMiB = 0, disks = [], links = []}: Parts): string {
  return [
    processors > 0 && counted(processors, 'processor'),
    memoryMiB > 0 && `${number(memoryMiB)} MiB`,
    counted(disks.length, 'disk'),
    counted(links.length, 'network adapter'),
  ]
    .filter(Boolean)
    .join(', ');
}

function HostView({host, state, problem, notReadyForWork}: Api['HostPage']): JSX.Element {
  const {metadata, spec, status} = host;
  const machine = spec?.consumerRef?.name;
  const maintenances = [...(spec?.maintenance ? [spec.maintenance] : []), ...(spec?.maintenances ?? [])];
  const history = (status?.history ?? []).map(({time, type, message}): Moment => ({
    time,
    tone: type === 'Accepted' ? 'idle' : 'warn',
    what: `${spaced(type)}: ${message ?? ''}`,
  }));
  return (
    <>
      <Head
        title={metadata.name}
        above={[
          'Host',
          metadata.namespace,
          machine && (
            <>
              machine <LinkTo kind="Machine" namespace={metadata.namespace} name={machine} />
            </>
          ),
        ]}
        state={<State of={state} pill />}
      >
        <Offers
          kind="Host"
          of={metadata}
          offers={[
            isTrue(status?.conditions, 'Quarantined') && {
              label: 'Release',
              request: {action: 'release'},
              about: 'Ends the quarantine, so that a Machine may claim the host again.',
            },
            machine !== undefined && maintenances.length === 0 && rebootOffer(machine),
            {
              label: 'Put into maintenance',
              request: {action: 'maintain'},
              about: 'Drains the host within the budgets, and keeps claims, updates and repairs away from it.',
              field: {name: 'text', label: 'Reason', required: true},
            },
            maintenances.length > 0 && {
              label: 'End maintenance',
              request: {action: 'end-maintenance'},
              about: 'endstate uses the host again when all of its maintenances have ended.',
              field: {
                name: 'text',
                label: 'Maintenance',
                choices: [['', 'Yours'], ...maintenances.map(({reason}): [string, string] => [reason, reason])],
              },
            },
          ]}
        />
      </Head>
      <ServerProblem of={problem} />
      {faults.map(([type, tone, title]) => {
        const fault = conditionOf(status?.conditions, type);
        return (
          fault &&
          fault.message !== problem?.message && (
            <Callout key={type} tone={tone} title={title}>
              <Why reason={fault.reason} message={fault.message} />
            </Callout>
          )
        );
      })}
      {maintenances.map(({reason, owner, startedBy}) => (
        <Callout
          key={reason}
          tone="wait"
          title={[state === 'Draining' ? 'A maintenance was requested' : 'In maintenance', owner ?? startedBy]
            .filter(Boolean)
            .join(', by ')}
        >
          {reason}
        </Callout>
      ))}
      {notReadyForWork && (
        <Callout tone="warn" title="Don't switch it off yet">
          {notReadyForWork}
        </Callout>
      )}
      {maintenances.length > 0 && !notReadyForWork && <Callout tone="good" title="It may be switched off" />}
      <Section title="Host">
        <Facts
          of={[
            ...hostFacts(host),
            ['Parts', status?.parts && partsInWords(status.parts)],
            [
              'Labels',
              metadata.labels && (
                <span class="tags">
                  {Object.entries(metadata.labels).map(([key, value]) => (
                    <code>
                      {key}={value}
                    </code>
                  ))}
                </span>
              ),
            ],
          ]}
        />
      </Section>
      <Timeline of={metadata} moments={[{time: metadata.creationTimestamp, tone: 'idle', what: 'The Host was registered'}, ...history]} />
      <Conditions of={status?.conditions} />
    </>
  );
}

export function HostPage({path, name}: {path: string; name: string}): JSX.Element {
  return (
    <Live<Api['HostPage']> path={path} title={name}>
      {(page) => <HostView {...page} />}
    </Live>
  );
}
