// The ClusterClasses that are in force, with their Clusters and settings.
import type {JSX} from 'preact';
import type {Api} from '../data/types';
import {Empty, Head, Live, Section} from '../parts/layout';
import {LinkTo} from '../parts/links';
import {HiddenKinds} from '../parts/status';
import {Table} from '../parts/table';

// Each value with its path, such as controlPlane.replicas.
function settingsOf(value: unknown, path: string[] = []): [string, string][] {
  if (typeof value !== 'object' || value === null) return [[path.join('.'), String(value)]];
  return Object.entries(value).flatMap(([key, inner]) => settingsOf(inner, [...path, key]));
}

function Class({of}: {of: Api['ClassInForce']}): JSX.Element {
  return (
    <Section title={of.name}>
      <Table
        rows={of.clusters}
        columns={[
          ['Cluster', (c) => <LinkTo kind="Cluster" {...c} />],
          ['Namespace', (c) => c.namespace],
          ['Has refused the class', (c) => c.failedClass],
        ]}
      />
      <Table
        rows={settingsOf(of.spec)}
        columns={[
          ['Setting', ([path]) => path, 'text'],
          ['Value', ([, value]) => value, 'text'],
        ]}
      />
    </Section>
  );
}

export function ClassesPage(): JSX.Element {
  return (
    <Live<Api['ClassesPage']> path="classes" title="Classes">
      {({classes, hidden}) => (
        <>
          <Head title="Classes" below="Those that are in force. A Cluster's own settings come before those of its class." />
          {classes.map((one) => (
            <Class key={one.name} of={one} />
          ))}
          {classes.length === 0 && !hidden.includes('Cluster') && (
            <div class="card">
              <Empty title="No cluster has a class">
                A ClusterClass holds what Clusters have in common. Name it in their <code>spec.class</code>.
              </Empty>
            </div>
          )}
          <HiddenKinds of={hidden} among={['Cluster']} />
        </>
      )}
    </Live>
  );
}
