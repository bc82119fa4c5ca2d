// A Cluster: its machines, sets, control plane, budgets and add-ons.
import type {JSX} from 'preact';
import {Offers, pauseOffer} from '../actions/offers';
import {useLive} from '../data/hooks';
import {clock, duration} from '../data/time';
import type {Api, StatusOf} from '../data/types';
import {byName, number} from '../data/words';
import {Machines, type MapReply} from '../map/machines';
import {Empty, Facts, Head, Live, Section} from '../parts/layout';
import {LinkTo} from '../parts/links';
import {Attention} from '../parts/problems';
import {State} from '../parts/state';
import {conditionOf, Conditions, Held, OutOfSight, Versions, Why} from '../parts/status';
import {Table} from '../parts/table';
import {Age} from '../parts/times';
import {SetChange} from './overview';
import {CommonFault} from './repairs';

function ControlPlane({cluster, members}: Api['ClusterPage']): JSX.Element {
  const plane = cluster.status?.controlPlane ?? {};
  const [firstToEnd] = (plane.certificates ?? []).filter((c) => c.notAfter).sort((a, b) => byName(a.notAfter ?? '', b.notAfter ?? ''));
  const snapshots = (plane.etcd?.snapshots ?? []).map((s) => s.time ?? '').sort();
  const proof = conditionOf(cluster.status?.conditions, 'BackupProven');
  return (
    <Section title="Control plane">
      <Facts
        of={[
          ['Type', cluster.spec.controlPlane?.type ?? 'Hosted'],
          ['Kubernetes', plane.version],
          ['Wanted', cluster.spec.kubernetesVersion !== plane.version && cluster.spec.kubernetesVersion],
          ['Class', cluster.status?.resolved?.class && <a href="/classes">{cluster.status.resolved.class}</a>],
          ['Under way', cluster.status?.resolved?.progress],
          ['Versions of members', plane.memberVersions?.join(', ')],
          ['Upgrade to', plane.wantedVersion],
          ['Package', plane.packageVersion],
          ['Endpoint', plane.endpoint?.host && `${plane.endpoint.host}:${plane.endpoint.port ?? 6443}`],
          ['Replicas', plane.replicas ? `${plane.readyReplicas ?? 0} of ${plane.replicas} ready` : ''],
          [
            'etcd',
            plane.etcd?.members
              ?.map((m) => `${m.name}${m.leader ? ' (leader)' : ''}${m.alarms?.length ? `: ${m.alarms.join(', ')}` : ''}`)
              .join(', '),
          ],
          ['Last snapshot', snapshots.length > 0 && <Age of={snapshots.at(-1)} />],
          [
            'Backup',
            proof &&
              (proof.status === 'True' ? <a href="/backups">{proof.message}</a> : <Why reason={proof.reason} message={proof.message} />),
          ],
          [
            'Certificates',
            firstToEnd && (
              <>
                {firstToEnd.name} ends first, <Age of={firstToEnd.notAfter} />
              </>
            ),
          ],
          ['Rotation', plane.rotations?.map((r) => `${r.name}: ${r.stage ?? ''}`).join(', ')],
        ]}
      />
      <Table
        rows={members}
        columns={[
          ['Member', (m) => <LinkTo kind="Machine" namespace={cluster.metadata.namespace} name={m.name} />],
          ['Host', (m) => m.host],
          ['State', (m) => <State of={m.health} />],
          ['Why', (m) => m.reason && <Why reason={m.reason} message={m.message} />, 'text'],
        ]}
      />
      <Table
        rows={plane.upgradePlan}
        columns={[
          ['Upgrade of', (s) => s.component],
          ['From', (s) => s.from],
          ['To', (s) => s.to],
          ['State', (s) => <State of={s.state} />],
        ]}
      />
    </Section>
  );
}

function Addons({cluster}: {cluster: Api['Cluster']}): JSX.Element | null {
  const addons = cluster.status?.addons ?? [];
  const rejected = (name: string): string | undefined =>
    cluster.status?.controlPlane?.addonRollouts?.find((one) => one.name === name)?.rejected?.versionRef?.name;
  if (addons.length === 0) return null;
  return (
    <Section title="Add-ons">
      <Table
        rows={addons}
        columns={[
          ['Add-on', (a) => a.name],
          ['Version', (a) => a.rollout?.version ?? a.packageVersion],
          ['State', (a) => <State of={a.state === 'Applied' ? (a.health?.problem ? 'Degraded' : 'Ready') : a.state} />],
          ['Rejected', (a) => rejected(a.name)],
          ['Why', (a) => a.message ?? a.health?.problem, 'text'],
        ]}
      />
    </Section>
  );
}

function Budget({of}: {of: Api['ChangeBudget']}): JSX.Element {
  const status: StatusOf<'ChangeBudget'> = of.status ?? {};
  const breaker = status.breakers?.[0];
  const limits = (of.spec?.limits ?? []).map((limit): [string, string] => {
    const usage = status.usage?.find((one) => one.limit === limit.name);
    const used = (seconds: number): number => usage?.windows?.find((w) => w.durationSeconds === seconds)?.used ?? 0;
    const windows = (limit.windows ?? []).map(
      (w) => `${number(used(w.durationSeconds))} of ${number(w.max)} in ${duration(w.durationSeconds)}`,
    );
    return [
      `Limit ${limit.name}`,
      [`${usage?.inFlight ?? 0}${limit.maxConcurrent === undefined ? '' : ` of ${limit.maxConcurrent}`} at once`, ...windows].join(' · '),
    ];
  });
  const schedules = (status.schedules ?? []).map((s): [string, JSX.Element] => [
    `${of.spec?.schedules?.find((one) => one.name === s.name)?.type === 'Allow' ? 'Window' : 'Freeze'} ${s.name}`,
    <a href="/calendar">{s.message ?? `${s.on ? 'On' : 'Off'}${s.until ? ` until ${clock(s.until)}` : ''}`}</a>,
  ]);
  return (
    <Section title={`Budget ${of.metadata.name}`}>
      <Facts
        of={[
          ['Unavailable', of.spec?.maxUnavailable !== undefined && `at most ${of.spec.maxUnavailable}`],
          ['Breaker', of.spec?.breaker && <State of={breaker?.state ?? 'Closed'} />],
          ...limits,
          ...schedules,
        ]}
      />
    </Section>
  );
}

function Troubles({page}: {page: Api['ClusterPage']}): JSX.Element {
  const {status, metadata} = page.cluster;
  return (
    <>
      <OutOfSight since={page.summary.outOfSightSince} />
      <Held by={status?.blockedBy} namespace={metadata.namespace} />
      {status?.suspects?.map((suspect) => (
        <CommonFault of={suspect} />
      ))}
      {page.attention.count > 0 && <Attention of={page.attention} />}
    </>
  );
}

function ClusterView({page, map}: {page: Api['ClusterPage']; map: MapReply}): JSX.Element {
  const {cluster, summary} = page;
  const {namespace} = summary;
  const poolOf = (set: string): string | undefined =>
    cluster.spec.workers?.find((pool) => (pool.machineSetName ?? `${summary.name}-${pool.name}`) === set)?.name;
  return (
    <>
      <Head
        title={summary.name}
        above={[
          'Cluster',
          namespace,
          summary.channel && (
            <>
              follows <LinkTo kind="ReleaseChannel" name={summary.channel} />
            </>
          ),
        ]}
        state={
          <>
            <State of={summary.health} pill />
            {summary.paused && <State of="Paused" pill />}
          </>
        }
        below={[
          `${number(summary.readyMachines)} of ${number(summary.machines)} machines ready`,
          summary.kubernetes,
          summary.release && `release ${summary.release}`,
        ]
          .filter(Boolean)
          .join(' · ')}
      >
        <Offers
          kind="Cluster"
          of={cluster.metadata}
          offers={[
            pauseOffer(summary.paused),
            (summary.phase === 'Updating' || (summary.phase === 'RollingBack' && summary.paused)) && {
              label: 'Abort',
              request: {action: 'abort'},
              look: 'danger',
              about: 'Rejects the upgrade of the control plane, and rolls it back.',
            },
          ]}
        />
      </Head>
      <Troubles page={page} />
      <Section title="Machine sets">
        <Table
          rows={page.sets}
          columns={[
            ['Set', (s) => <LinkTo kind="MachineSet" namespace={namespace} name={s.name} />],
            ['Pool', (s) => poolOf(s.name)],
            [
              'Ready',
              (s) => (
                <>
                  {number(s.ready)} <span class="quiet">of {number(s.replicas)}</span>
                </>
              ),
              'count',
            ],
            ['Rollout', (s) => (['UpToDate', 'Degraded'].includes(s.state) ? <State of={s.state} /> : <SetChange set={s} />)],
            ['Revision', (s) => <code>{s.revision}</code>],
            ['Packages', (s) => <Versions of={s.packages} />, 'text'],
          ]}
          empty={
            <Empty title="There is none that you may read">
              Add a pool to the Cluster's <code>spec.workers</code> to give the cluster workers.
            </Empty>
          }
        />
      </Section>
      <Machines reply={map} namespace={namespace} expected={summary.machines} />
      <div class="columns">
        <ControlPlane {...page} />
        {page.budgets.map((budget) => (
          <Budget of={budget} />
        ))}
      </div>
      <Addons cluster={cluster} />
      <Conditions of={cluster.status?.conditions} />
    </>
  );
}

export function ClusterPage({path, name}: {path: string; name: string}): JSX.Element {
  const map = useLive<Api['MachineMap']>(`${path}/map`); // here, so that it comes in the first stream
  return (
    <Live<Api['ClusterPage']> path={path} title={name}>
      {(page) => <ClusterView page={page} map={map} />}
    </Live>
  );
}
