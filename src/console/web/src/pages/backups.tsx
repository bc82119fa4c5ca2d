// Each BackupTarget with the age of its backups, and the restores.
import type {JSX} from 'preact';
import type {Api} from '../data/types';
import {Empty, Head, Live, Section} from '../parts/layout';
import {LinkTo} from '../parts/links';
import {State} from '../parts/state';
import {conditionOf, HiddenKinds, Stalled, Why} from '../parts/status';
import {Table} from '../parts/table';
import {Age, Clock} from '../parts/times';

function Subject({name}: {name: string}): JSX.Element {
  const [namespace, cluster] = name.split('/');
  return cluster ? <LinkTo kind="Cluster" namespace={namespace} name={cluster} children={name} /> : <>endstate's own state</>;
}

function Target({of: {metadata, spec, status}}: {of: Api['BackupTarget']}): JSX.Element {
  const ready = conditionOf(status?.conditions, 'Ready');
  return (
    <>
      <Stalled of={status?.conditions} />
      <Section
        title={`${metadata.name}: bucket ${spec.s3.bucket}`}
        beside={<State of={ready ? (ready.status === 'True' ? 'Ready' : 'NotReady') : 'Unknown'} />}
      >
        <Table
          rows={status?.subjects}
          columns={[
            ['Backups of', (s) => <Subject name={s.name} />],
            ['Newest', (s) => (s.latest ? <Age of={s.latest.time} /> : 'None')],
            ['Newest that a drill has restored', (s) => (s.proven ? <Age of={s.proven.time} /> : 'None')],
            ['Oldest', (s) => s.oldestTime && <Age of={s.oldestTime} />],
            ['The backup has failed', (s) => s.backupFailure && <Why {...s.backupFailure} />, 'text'],
            ['The drill has failed', (s) => s.drillFailure && <Why {...s.drillFailure} />, 'text'],
            ['Note', (s) => s.note, 'text'],
          ]}
          empty={<Empty title="The operator hasn't begun a backup" />}
        />
      </Section>
    </>
  );
}

export function BackupsPage(): JSX.Element {
  return (
    <Live<Api['BackupsPage']> path="backups" title="Backups">
      {({targets, restores, hidden}) => (
        <>
          <Head title="Backups" />
          {restores.length > 0 && (
            <Section title="Restores">
              <Table
                rows={restores}
                columns={[
                  ['Cluster', (r) => <LinkTo kind="Cluster" namespace={r.metadata.namespace} name={r.spec.clusterName} />],
                  ['Restore', (r) => r.metadata.name],
                  ['Phase', (r) => <State of={r.status?.phase} />],
                  ['Data of', (r) => r.status?.dataTime && <Clock of={r.status.dataTime} />],
                  ['Why', (r) => r.status?.message, 'text'],
                ]}
              />
            </Section>
          )}
          {targets.map((target) => (
            <Target key={target.metadata.name} of={target} />
          ))}
          {targets.length === 0 && !hidden.includes('BackupTarget') && (
            <div class="card">
              <Empty title="Nothing is backed up">
                <code>kubectl endstate backup setup</code> names a bucket, and proves the first backups.
              </Empty>
            </div>
          )}
          <HiddenKinds of={hidden} among={['BackupTarget', 'ClusterRestore']} />
        </>
      )}
    </Live>
  );
}
