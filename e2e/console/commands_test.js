// Each action of the console is the command that it shows: the same requests to the API server, the same answer, and the same refusals.
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {BUILD_BIN, auditOf, call, get, kubeconfigFor, until} from './cluster.js';
import {machinesOf} from './shop.js';

const actions = {
  MachineSet: 'pause resume promote abort retry undo',
  Cluster: 'pause resume abort',
  ReleaseChannel: 'pause resume undo approve reject',
  Machine: 'repair reboot',
  Repair: 'acknowledge release cancel',
  Host: 'release maintain end-maintenance',
};
const withoutTimes = (text) => text.replace(/\d+/g, 'N');

async function requests() {
  const [{metadata, status}] = await machinesOf('tills');
  const [repair] = (await get('repairs -n default')).items;
  const objects = {
    MachineSet: {namespace: 'default', name: 'workers'},
    Cluster: {namespace: 'shop', name: 'store'},
    ReleaseChannel: {name: 'demo'},
    Machine: {namespace: 'shop', name: metadata.name},
    Repair: {namespace: 'default', name: repair.metadata.name, text: 'mine'},
    Host: {namespace: 'shop', name: status.hostRef.name, text: 'new fan'},
  };
  return Object.entries(actions).flatMap(([kind, all]) => all.split(' ').map((action) => ({action, kind, ...objects[kind]})));
}

// The API server logs a request after it has answered, so a later one marks the end.
async function withWrites(who, server, act) {
  const before = auditOf(who.name).length;
  const result = await act();
  const marks = () => auditOf(who.name).slice(before);
  await call(server, who, 'actions/preview', {action: 'pause', kind: 'MachineSet', namespace: 'shop', name: 'tills'});
  await until('the audit log has the mark', () => marks().at(-1)?.objectRef.name === 'tills');
  const isOfDiff = (e) => e.requestURI.includes('fieldValidation=Strict'); // a preview also shows what `diff` prints
  const writes = marks()
    .filter((e) => !isOfDiff(e))
    .map((e) => `${e.verb} ${e.requestURI} ${e.responseStatus.code}`);
  return {...result, writes};
}

export default {
  async 'each action writes and refuses as its command does'({server, ada, reader}) {
    const codes = new Set();
    for (const who of [ada, reader]) {
      const kubeconfig = await kubeconfigFor('compared', who.token);
      for (const request of await requests()) {
        const {command, ...shown} = await withWrites(who, server, async () => {
          const said = (await call(server, who, 'actions/preview', request)).json();
          return {command: said.command, exitCode: said.exitCode, text: withoutTimes(said.output + said.notes)};
        });
        const line = command.replace('kubectl endstate', `${BUILD_BIN}/kubectl-endstate --kubeconfig ${kubeconfig}`);
        const typed = await withWrites(who, server, () => {
          const {status, stdout, stderr} = spawnSync('sh', ['-c', `${line} --dry-run=server`], {encoding: 'utf8'});
          return {exitCode: status, text: withoutTimes(stdout + stderr)};
        });
        assert.deepEqual(shown, typed, command);
        codes.add(shown.exitCode);
      }
    }
    assert.deepEqual([...codes].sort(), [0, 1, 5]);
  },
};
