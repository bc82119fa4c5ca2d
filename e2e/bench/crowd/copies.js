// The objects of the crowd's machines: copies of those of one real machine, with names, uids and addresses of their own.
import {execFileSync} from 'node:child_process';

const {RUN_DIR, KUBECTL} = process.env;
const kubectl = (folder, line) => JSON.parse(execFileSync(KUBECTL, ['--kubeconfig', `${folder}/kubeconfig`, ...line.split(' ')]));
const meta = (path) => kubectl(RUN_DIR, `get --raw /apis/endstate.dev/v1alpha1/${path}`);
const business = (path) => kubectl(`${RUN_DIR}/business`, `get --raw ${path}`);

const [machine] = meta('namespaces/default/machines?limit=1').items;
const {name: host, uid: hostUid} = machine.status.hostRef;
const originals = {
  machines: machine,
  hosts: meta(`namespaces/default/hosts/${host}`),
  hostassignments: business(`/apis/endstate.dev/v1alpha1/hostassignments/${hostUid}`),
  nodes: business(`/api/v1/nodes/${host}`),
  leases: business(`/apis/coordination.k8s.io/v1/namespaces/endstate-system/leases/host-${hostUid}`),
  pods: business(`/api/v1/namespaces/kube-system/pods/network-${host}`),
};
originals.leases.spec.leaseDurationSeconds = 180;

// Each cluster of the crowd has a namespace and a real MachineSet.
export const crowd = meta('machinesets')
  .items.filter((set) => set.metadata.namespace.startsWith('crowd-'))
  .map(({metadata}, number) => ({number, namespace: metadata.namespace, setUid: metadata.uid}));

const hex = (cluster, i, digits) => (cluster.number * 1e6 + i).toString(16).padStart(digits, '0');
const padded = (i) => String(i).padStart(5, '0');
const {address, hardware} = originals.hosts.spec;
const ofPackages = new Set(machine.status.packages.map((slot) => slot.desired.uid));
const uuids = JSON.stringify(originals)
  .match(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g)
  .filter((uuid) => !ofPackages.has(uuid));

// What each copy has instead of a text of the original.
const variations = new Map([
  ...uuids.map((uuid) => [uuid, (cluster, i) => uuid.slice(0, 24) + hex(cluster, i, 12)]),
  [machine.metadata.ownerReferences[0].uid, (cluster) => cluster.setUid],
  ['"namespace":"default"', (cluster) => `"namespace":"${cluster.namespace}"`],
  ['"default/', (cluster) => `"${cluster.namespace}/`],
  [machine.metadata.name, (cluster, i) => `bench-${cluster.number}-${padded(i)}`],
  [host, (cluster, i) => `host-${cluster.number}-${padded(i)}`],
  [`"${address}"`, (cluster, i) => `"10.${100 + cluster.number}.${i >> 8}.${i % 256}"`],
  [hardware.rack, (_, i) => `rack-${Math.floor(i / 40)}`],
  [hardware.serialNumber, (cluster, i) => `SIM${hex(cluster, i, 10)}`],
  [machine.status.lastOperation.id, (cluster, i) => hex(cluster, i, 16)],
  [`"renewTime":"${originals.leases.spec.renewTime}"`, () => `"renewTime":"${new Date().toISOString().replace('Z', '000Z')}"`],
  [`"resourceVersion":"${originals.leases.metadata.resourceVersion}"`, (cluster) => `"resourceVersion":"${cluster.version}"`],
]);
const varying = new RegExp(`(${[...variations.keys()].map((text) => text.replaceAll('.', '\\.')).join('|')})`);
const pieces = new Map(Object.entries(originals).map(([resource, object]) => [resource, JSON.stringify(object).split(varying)]));

export const isCopied = (resource) => pieces.has(resource);

export function copyOf(resource, cluster, i) {
  let text = '';
  pieces.get(resource).forEach((piece, at) => (text += at % 2 ? variations.get(piece)(cluster, i) : piece));
  return text;
}
