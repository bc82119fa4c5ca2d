// The objects of a large cluster for bench.js, as the operator would have written them: 40 machines in a rack, and one rack is dead.
import {Agent, request} from 'node:https';
import {kubectl, until} from './cluster.js';

const config = JSON.parse(await kubectl('config view --raw --flatten --minify -o json'));
const [{cluster}, {user}] = [config.clusters[0], config.users[0]];
const pem = (text) => text && Buffer.from(text, 'base64');
const agent = new Agent({
  keepAlive: true,
  ca: pem(cluster['certificate-authority-data']),
  cert: pem(user['client-certificate-data']),
  key: pem(user['client-key-data']),
});

function send(method, path, body = {}) {
  const text = JSON.stringify(body);
  const headers = {'Content-Type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json', 'Content-Length': text.length};
  return new Promise((done, fail) => {
    const sent = request(
      `${cluster.server}/apis/endstate.dev/v1alpha1/namespaces/default/${path}`,
      {method, agent, headers},
      async (response) => {
        const reply = Buffer.concat(await response.toArray()).toString();
        return response.statusCode < 300 ? done(reply) : fail(new Error(reply));
      },
    );
    sent.on('error', fail).end(text);
  });
}
const create = (kind, metadata, spec, status) =>
  send('POST', `${kind.toLowerCase()}s`, {apiVersion: 'endstate.dev/v1alpha1', kind, metadata, spec, status});

const nameOf = (i) => `workers-${String(i).padStart(5, '0')}`;
const versions = {runtime: 'containerd-1.7.20', kubelet: 'kubelet-1.34.3'};
const packages = Object.entries(versions).map(([name, version]) => ({name, versionRef: {name: version}}));
const condition = (type, holds = true) => ({
  type,
  status: holds ? 'True' : 'False',
  reason: holds ? 'Ready' : 'NotReady',
  lastTransitionTime: '2026-01-01T00:00:00Z',
});
const types = 'AgentAlive HostClaimed NetworkReady NodeReady PackagesReady Ready RuntimeReady SchedulingOpen'.split(' ');

async function addMachine(i, count, owner) {
  const number = Math.floor(i / 40);
  const [host, idc, rack] = [`host-${i}`, `idc-${'abc'[Math.floor((number * 120) / count)]}`, `rack-${number}`];
  const address = `10.0.${i >> 8}.${i % 256}`;
  const hardware = {idc, rack, vendor: 'Simulated', model: 'S2', serialNumber: `SIM${i}`};
  const isDead = number === 17;
  const consumerRef = {kind: 'Machine', namespace: 'default', name: nameOf(i), uid: owner.uid};
  const status = {phase: 'Ready', agent: {kernelVersion: '6.12.38', version: '0.1.0'}, problem: isDead ? 'AgentSilent' : undefined};
  const {uid} = JSON.parse(await create('Host', {name: host}, {address, hardware, consumerRef}, status)).metadata;
  const silence = {type: 'AgentAlive', status: 'Unknown', reason: 'AgentSilent', source: 'Agent', since: '2026-01-01T00:00:00Z'};
  await create(
    'Machine',
    {name: nameOf(i), ownerReferences: [owner], labels: {'endstate.dev/set-name': 'workers'}},
    {clusterName: 'large', packages},
    {
      phase: 'Running',
      observedGeneration: 1,
      revision: 'c9tgl59hbf',
      failureDomain: `${idc}/${rack}`,
      hostRef: {name: host, uid},
      nodeRef: {name: host, uid},
      addresses: [
        {type: 'InternalIP', address},
        {type: 'Hostname', address: host},
      ],
      conditions: types.map((type) => condition(type, !isDead)),
      signs: isDead ? [silence] : undefined,
      packages: Object.entries(versions).map(([name, version]) => ({
        name,
        state: 'Ready',
        actual: {name: version},
        desired: {name: version},
      })),
    },
  );
}

export async function makeFleet(count) {
  // Without the subresource, an object and its status cost one write.
  for (const kind of ['clusters', 'machinesets', 'machines', 'hosts'])
    await kubectl(`patch crd ${kind}.endstate.dev --type json -p`, '[{"op":"remove","path":"/spec/versions/0/subresources"}]');
  const status = {phase: 'Running', machines: {replicas: count, readyReplicas: count - 40}, conditions: [condition('Ready')]};
  await until('a Cluster keeps its status', async () => {
    await send('DELETE', 'clusters/large').catch(() => {});
    return JSON.parse(await create('Cluster', {name: 'large'}, {controlPlane: {type: 'External'}}, status)).status;
  });
  const labels = {pool: 'workers'};
  const spec = {clusterName: 'large', replicas: count, selector: {matchLabels: labels}, template: {metadata: {labels}, spec: {packages}}};
  const {uid} = JSON.parse(
    await create('MachineSet', {name: 'workers'}, spec, {observedGeneration: 1, readyReplicas: count - 40}),
  ).metadata;
  const owner = {apiVersion: 'endstate.dev/v1alpha1', kind: 'MachineSet', name: 'workers', uid, controller: true};
  let next = 0;
  await Promise.all(
    Array.from({length: 8}, async () => {
      while (next < count) await addMachine(next++, count, owner);
    }),
  );
}

// Each change gives a machine another revision, so that it is sent to each map.
export function keepChanging(count, eachSecond) {
  const changes = {count: 0};
  const began = performance.now();
  let sent = 0;
  setInterval(() => {
    for (; sent < ((performance.now() - began) * eachSecond) / 1000; sent++)
      send('PATCH', `machines/${nameOf(sent % (count >> 1))}`, {status: {revision: `round-${Math.floor(sent / (count >> 1))}`}}).then(
        () => changes.count++,
      );
  }, 20);
  return changes;
}

export const removeMachine = (i) => send('DELETE', `machines/${nameOf(i)}`);
