// What needs a person, the worst first, and then each cluster in a row.
import type {JSX} from 'preact';
import type {Api} from '../data/types';
import {counted, number, spaced} from '../data/words';
import {Empty, Head, Live, Section} from '../parts/layout';
import {LinkTo} from '../parts/links';
import {Attention} from '../parts/problems';
import {Bar, Icon, State, toneOf} from '../parts/state';
import {HiddenKinds} from '../parts/status';
import {Table} from '../parts/table';
import {Age} from '../parts/times';

const worstFirst: Api['ClusterRow']['health'][] = ['Unknown', 'OutOfSight', 'NotReady', 'Degraded', 'Starting', 'Healthy'];

export function SetChange({set}: {set: Api['SetRow']}): JSX.Element {
  const isRollout = set.phase !== '' && set.phase !== 'Complete';
  const tone = toneOf(set.state);
  const done = isRollout || set.upToDate < set.ready ? set.upToDate : set.ready;
  return (
    <span class="change" title={set.progress.message}>
      <State of={set.state} />
      <Bar done={done} all={set.replicas} tone={tone} />
      <span class="quiet">
        {number(done)} of {number(set.replicas)}
      </span>
    </span>
  );
}

function Changes({of}: {of: Api['ClusterRow']}): JSX.Element | null {
  if (of.health === 'OutOfSight')
    return (
      <span class="quiet">
        Last seen <Age of={of.outOfSightSince} />
      </span>
    );
  const isOwn = !['Running', ''].includes(of.phase);
  if (!of.paused && !isOwn && of.changes.length === 0) return null;
  return (
    <div class="stack">
      {of.paused && <State of="Paused" />}
      {isOwn && (
        <span class="change">
          Control plane <State of={of.phase} />
        </span>
      )}
      {of.changes.map((set) => (
        <span class="change">
          <LinkTo kind="MachineSet" namespace={of.namespace} name={set.name} />
          <SetChange set={set} />
        </span>
      ))}
    </div>
  );
}

function Clusters({of, mayListAll}: {of: Api['ClusterRow'][]; mayListAll: boolean}): JSX.Element {
  const hasNamespaces = of.some((c) => c.namespace !== of[0]?.namespace);
  return (
    <Section title="Clusters">
      <Table<Api['ClusterRow']>
        rows={[...of].sort((a, b) => worstFirst.indexOf(a.health) - worstFirst.indexOf(b.health))}
        columns={[
          [
            'Cluster',
            (c) => (
              <>
                <LinkTo kind="Cluster" {...c} /> {hasNamespaces && <span class="quiet">{c.namespace}</span>}
              </>
            ),
          ],
          ['Health', (c) => <State of={c.health} />],
          [
            'Ready',
            (c) => (
              <>
                {number(c.readyMachines)} <span class="quiet">of {number(c.machines)}</span>
              </>
            ),
            'count',
          ],
          ['Kubernetes', (c) => c.kubernetes],
          [
            'Release',
            (c) =>
              c.channel && (
                <>
                  {c.release} {c.state !== 'Complete' && <span class="quiet">{spaced(c.state ?? '').toLowerCase()}</span>}
                </>
              ),
          ],
          ['Change', (c) => <Changes of={c} />, 'text'],
        ]}
        empty={
          <Empty title={mayListAll ? 'There is no cluster yet' : 'There is no cluster that you may list'}>
            List your servers with <code>kubectl endstate hosts import</code>, then run <code>kubectl endstate create cluster NAME</code>.
            It appears here at once.
          </Empty>
        }
      />
    </Section>
  );
}

function Waves({of}: {of: Api['Waves']}): JSX.Element {
  return (
    <ol class="waves">
      {of.map((wave) => (
        <li title={spaced(wave.phase ?? 'Pending')}>
          <Icon tone={toneOf(wave.phase)} />
          {wave.name}
          <span class="unseen">: {spaced(wave.phase ?? 'Pending')}</span>
        </li>
      ))}
    </ol>
  );
}

function totals({clusters, openRepairs}: Api['Overview']): JSX.Element {
  const sum = (count: (c: Api['ClusterRow']) => number): number => clusters.reduce((all, c) => all + count(c), 0);
  const unseen = sum((c) => (c.health === 'OutOfSight' ? c.machines : 0));
  return (
    <>
      {counted(clusters.length, 'cluster')} · {number(sum((c) => (c.health === 'OutOfSight' ? 0 : c.readyMachines)))} of{' '}
      {counted(
        sum((c) => c.machines),
        'machine',
      )}{' '}
      ready{unseen > 0 && `, ${number(unseen)} unreachable`}
      {openRepairs > 0 && (
        <>
          {' '}
          · <a href="/repairs">{counted(openRepairs, 'open repair')}</a>
        </>
      )}
    </>
  );
}

export function OverviewPage(): JSX.Element {
  return (
    <Live<Api['Overview']> path="overview" title="Overview">
      {(page) => (
        <>
          <Head title="Overview" below={page.clusters.length > 0 && totals(page)} />
          {(page.clusters.length > 0 || page.attention.count > 0) && <Attention of={page.attention} isPartial={page.hidden.length > 0} />}
          <Clusters of={page.clusters} mayListAll={!page.hidden.includes('Cluster')} />
          {page.channels.length > 0 && (
            <Section title="Releases">
              <Table
                rows={page.channels}
                columns={[
                  ['Channel', (c) => <LinkTo kind="ReleaseChannel" name={c.name} />],
                  ['Release', (c) => c.release],
                  ['State', (c) => <State of={c.state} />],
                  ['Waves', (c) => <Waves of={c.waves} />, 'text'],
                ]}
              />
            </Section>
          )}
          {page.clusters.length > 0 && (
            <HiddenKinds
              of={page.hidden}
              among={['MachineSet', 'Machine', 'Host', 'Repair', 'ChangeBudget', 'ReleaseChannel', 'BackupTarget']}
            />
          )}
          {page.hidden.includes('Lease') && (
            <p class="quiet note">Whether an operator leads isn't known, because its Lease may not be read.</p>
          )}
        </>
      )}
    </Live>
  );
}
