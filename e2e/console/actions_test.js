// Each action works, and is in the API server's audit log under the viewer's name.
import assert from 'node:assert/strict';
import {begin, newPage, sees, show} from './browser.js';
import {get, kubectl, patch, until, writesOf} from './cluster.js';
import {changeKubelet, machinesOf, newSet, untilSet, waitsForPromotion} from './shop.js';

// Returns act(label, {text, preview, write}) for the page at this path.
async function actingOn({server, ada}, path, usualWrite) {
  const page = await newPage(ada);
  await show(page, `${server.origin}/${path}`);
  const act = async (label, {text, preview, write = usualWrite} = {}) => {
    const before = writesOf(ada.name).length;
    const dialog = await begin(page, label, text);
    assert.match(await dialog.locator('.command').innerText(), /^kubectl /);
    if (preview) assert.match(await dialog.locator('pre').first().innerText(), preview);
    assert.equal(writesOf(ada.name).length, before, `the preview of ${label} has written`);
    await dialog.locator('button[type=submit]').click();
    await sees(page.locator('.result'), /^(Done|Stored)/);
    await page.getByRole('button', {name: 'Dismiss'}).click();
    await until(`the audit log has ${label}`, () => writesOf(ada.name).length > before);
    assert.deepEqual(writesOf(ada.name).slice(before), [write], label);
  };
  return [act, page];
}
const untilChannel = (what, holds) => until(`the channel ${what}`, async () => holds((await get('releasechannel demo')).status));

export default {
  async 'a set is paused, resumed, aborted, retried, promoted, undone and scaled'(world) {
    await newSet('carts', 3);
    await changeKubelet('carts', 'kubelet-1.34.4');
    const {currentRevision: first} = await untilSet('carts', 'waits', (status) => waitsForPromotion(status) && status);
    const [act, page] = await actingOn(world, 'machinesets/shop/carts', 'patch machinesets');
    await act('Pause');
    await untilSet('carts', 'is paused', (status) => status.conditions.some((c) => c.type === 'Paused' && c.status === 'True'));
    await act('Resume');
    await act('Abort');
    await untilSet('carts', 'is back', (status) => status.rollout.phase === 'RolledBack');
    await act('Retry');
    await untilSet('carts', 'waits again', waitsForPromotion);
    await act('Promote');
    await untilSet('carts', 'is complete', (status) => status.rollout.phase === 'Complete' && status.currentRevision !== first);
    await act('Pause');
    await act('Undo', {preview: /no effect yet.*kubelet-1\.34\.4 -> kubelet-1\.34\.3/s});
    await act('Resume');
    await untilSet('carts', 'goes back', (status) => status.updateRevision === first);
    const again = await begin(page, 'Undo');
    await sees(again, 'already');
    await again.locator('button[type=submit]').click();
    await sees(page.locator('.result'), 'already');
    await page.getByRole('button', {name: 'Dismiss'}).click();
    assert.equal((await get('machinesets.endstate.dev carts -n shop')).status.updateRevision, first);
    await act('Scale', {text: '5', preview: /from 3 to 5/, write: 'patch machinesets/scale'});
    await untilSet('carts', 'has grown', (status) => status.readyReplicas === 5);
  },

  async 'a cluster is paused and resumed'(world) {
    const [act, page] = await actingOn(world, 'clusters/shop/store', 'patch clusters');
    await act('Pause');
    await sees(page.locator('.title'), 'Paused');
    await act('Resume');
    assert.equal((await get('clusters.endstate.dev store -n shop')).metadata.annotations['endstate.dev/paused'], undefined);
  },

  async 'a repair is started, acknowledged, released and cancelled'(world) {
    await newSet('scales', 3);
    const [{metadata}] = await machinesOf('scales');
    const repair = async () => (await get('repairs -n shop')).items.find((one) => one.spec.subject.name === metadata.name);
    const [start] = await actingOn(world, `machines/shop/${metadata.name}`, 'patch machines');
    await start('Start a repair');
    await until('a person is needed', async () => (await repair())?.status?.phase === 'NeedsHuman', 150);
    const [act] = await actingOn(world, `repairs/shop/${(await repair()).metadata.name}`, 'patch repairs');
    await act('Acknowledge', {text: "it's the fan"});
    assert.equal((await repair()).status.acknowledged.text, "it's the fan");
    await act('Release');
    await until('it has gone on', async () => (await repair()).status.position > 0);
    await act('Cancel repair', {text: 'it was well'});
    await until('it has ended', async () => (await repair()).status.phase === 'Cancelled');
  },

  async 'a host is put into maintenance, taken out of it, and released from quarantine'(world) {
    const {name} = (await get('hosts.endstate.dev -n shop')).items.find((host) => !host.spec.consumerRef).metadata;
    const host = `hosts.endstate.dev ${name} -n shop`;
    const [act, page] = await actingOn(world, `hosts/shop/${name}`, 'patch hosts');
    await act('Put into maintenance', {text: 'new fan'});
    const {reason, drain, startedBy} = (await get(host)).spec.maintenance;
    assert.deepEqual([reason, drain, startedBy], ['new fan', true, world.ada.name]);
    await act('End maintenance');
    assert.equal((await get(host)).spec.maintenance, undefined);
    await patch(host, {spec: {maintenance: {reason: 'its node was given back, and still runs', owner: 'endstate'}}});
    await sees(page, 'still runs');
    await page.locator('.offers').getByRole('button', {name: 'End maintenance', exact: true}).click();
    await sees(page.getByRole('dialog'), 'would claim and wipe it');
    await page.keyboard.press('Escape');
    await patch(host, {spec: {maintenance: null}});
    const quarantine = {
      type: 'Quarantined',
      status: 'True',
      reason: 'Quarantined',
      message: 'by a test',
      lastTransitionTime: '2026-01-01T00:00:00Z',
    };
    await patch(`${host} --subresource status`, {status: {conditions: [...((await get(host)).status.conditions ?? []), quarantine]}});
    await act('Release', {write: 'patch hosts/status'});
    await sees(page.locator('.title'), 'Free');
  },

  async 'a release is paused, resumed, approved, rejected and undone'(world) {
    const [act, page] = await actingOn(world, 'channels/demo', 'patch releasechannels');
    await act('Pause');
    await untilChannel('is paused', (status) => status.phase === 'Paused');
    await act('Resume');
    await act('Approve', {text: 'fine by me', preview: /prod-a/, write: 'create approvals'});
    await sees(page, `Approved by ${world.ada.name}`);
    await untilChannel('is complete', (status) => status.phase === 'Complete');
    const third = {id: 'third', packages: [{name: 'kubelet', versionRef: {name: 'kubelet-1.34.6'}}]};
    await kubectl('patch releasechannel demo --as demo:alice --type merge -p', JSON.stringify({spec: {release: third}}));
    await sees(page.locator('.title'), 'release third');
    await sees(page.locator('.title'), 'Waiting for approval');
    await act('Reject', {write: 'create approvals'});
    await untilChannel('is back', (status) => status.phase === 'RolledBack');
    await act('Undo');
    assert.equal((await get('releasechannel demo')).spec.release.id, 'second');
  },
};
