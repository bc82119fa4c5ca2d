// Whatever breaks is shown truthfully, and the page recovers by itself.
import assert from 'node:assert/strict';
import {begin, newPage, sees, show} from './browser.js';
import {apply, call, kubeconfigFor, kubectl, patch, person, relayTo, startTeamConsole, writesOf} from './cluster.js';
import {changeKubelet, newSet, setOf, untilSet, waitsForPromotion} from './shop.js';

const relayToApiServer = async () => relayTo(new URL(await kubectl('config view --minify -o jsonpath={.clusters[0].cluster.server}')).port);
const banner = (page) => page.locator('.stale');

// While the relay is broken, the Cluster is paused. The page must say that it is old, and afterwards show the pause.
async function outage(page, relay, mode, why) {
  await sees(page.locator('header'), /^Live$/);
  relay.set(mode);
  await patch('clusters.endstate.dev store -n shop', {spec: {paused: true}});
  await sees(banner(page), /This is how it was \d+\ss ago/);
  await sees(banner(page), why);
  await sees(page.locator('header'), 'Not live');
  assert.doesNotMatch(await page.locator('.title').innerText(), /Paused/);
  relay.set('open');
  await sees(page.locator('.title'), 'Paused');
  await banner(page).locator('.callout').waitFor({state: 'detached'});
  await patch('clusters.endstate.dev store -n shop', {spec: {paused: null}});
  await page.locator('.title').getByText('Paused').waitFor({state: 'detached'});
}

export default {
  async 'the stream is cut, or falls silent'({server, ada}) {
    const relay = await relayTo(new URL(server.origin).port);
    const page = await newPage(ada);
    await show(page, `http://127.0.0.1:${relay.port}/clusters/shop/store`);
    for (const mode of ['cut', 'silent']) await outage(page, relay, mode, "The console doesn't answer");
  },

  async 'the API server is away, or falls silent'({ada}) {
    const relay = await relayToApiServer();
    const server = await startTeamConsole({port: relay.port});
    const page = await newPage(ada);
    await show(page, `${server.origin}/clusters/shop/store`);
    for (const mode of ['cut', 'silent']) await outage(page, relay, mode, "The API server doesn't answer");
    relay.set('cut');
    await sees(banner(page), "The API server doesn't answer");
    assert.ok((await call(server, ada, 'overview')).headers.has('Endstate-Stale-Since'));
    await page.getByRole('button', {name: 'Pause'}).click();
    await sees(page.getByRole('dialog'), "This can't be done now");
    await server.stop();
  },

  async 'a cluster is out of sight'({server, ada}) {
    const relay = await relayToApiServer();
    const {token} = await person('far', ['cluster-admin']);
    await kubectl(`create secret generic far -n shop --from-file value=${await kubeconfigFor('far', token, {port: relay.port})}`);
    await apply(`
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: far, namespace: shop}
spec: {controlPlane: {type: External, kubeconfigSecret: {name: far}}}`);
    const page = await newPage(ada);
    await show(page, `${server.origin}/clusters/shop/far`);
    await sees(page.locator('.title'), 'Healthy');
    relay.set('cut');
    await sees(page, /The cluster has been unreachable for \d+\ss/, 90);
    relay.set('open');
    await sees(page.locator('.title'), 'Healthy', 90);
    await kubectl('delete clusters.endstate.dev/far secret/far -n shop --timeout 60s');
  },

  async 'an add-on that is applied, but lacks its pods'({server, ada}) {
    const name = 'clusters.endstate.dev bare -n shop';
    await apply(`
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bare, namespace: shop}
spec: {controlPlane: {type: External, kubeconfigSecret: {name: none}}}`);
    const addons = [{name: 'cache', state: 'Applied', health: {problem: 'no pod of <b>cache</b> runs'}, rollout: {version: 'cache-2'}}];
    await patch(name, {status: {addons}}, '--subresource', 'status');
    const page = await newPage(ada);
    await show(page, `${server.origin}/clusters/shop/bare`);
    for (const text of ['cache-2', 'Degraded', 'no pod of <b>cache</b> runs']) await sees(page.getByRole('row', {name: 'cache'}), text);
    await kubectl(`delete ${name} --timeout 60s`);
  },

  async 'a token expires: the data goes, and another token brings the same page back'({server, ada}) {
    const leaver = await person('leaver', ['endstate-view']);
    const page = await newPage();
    const signIn = async ({token}) => {
      await page.getByLabel('Token').fill(token);
      await page.keyboard.press('Enter');
      await sees(page, 'Machine sets');
    };
    await page.goto(`${server.origin}/clusters/shop/store`);
    await signIn(leaver);
    const tab = await page.context().newPage();
    await tab.goto(`${server.origin}/hosts`);
    await sees(tab, 'Download CSV');
    await tab.close();
    await kubectl('delete serviceaccount leaver -n team');
    await sees(page, 'They may have expired', 100); // answers are kept for 60 s
    assert.doesNotMatch(await page.locator('main').innerText(), /store/);
    await signIn(ada);
  },

  async 'an object vanishes while it is shown, and comes back'({server, ada}) {
    await newSet('brief', 1);
    const page = await newPage(ada);
    await show(page, `${server.origin}/machinesets/shop/brief`);
    await kubectl('delete machineset brief -n shop');
    await sees(page, 'It has been gone since');
    assert.equal(await page.locator('.offers').count(), 0);
    await newSet('brief', 2);
    await sees(page, '2 of 2 machines ready');
  },

  async 'two people act on the same rollout: the second one is told, and nothing is done in their name'({server, ada, ben}) {
    const pause = {type: 'Promotion'};
    await newSet('shared', 3, {
      steps: [
        {name: 'one', updated: 1, pause},
        {name: 'two', updated: 2, pause},
        {name: 'all', updated: '100%'},
      ],
    });
    await changeKubelet('shared', 'kubelet-1.34.4');
    await untilSet('shared', 'waits', waitsForPromotion);
    const dialogs = [];
    for (const who of [ada, ben]) {
      const page = await newPage(who);
      await show(page, `${server.origin}/machinesets/shop/shared`);
      dialogs.push(await begin(page, 'Promote'));
    }
    await dialogs[0].getByRole('button', {name: 'Promote'}).click();
    await sees(dialogs[1].page(), 'Step two waits for a promotion');
    await dialogs[1].getByRole('button', {name: 'Promote'}).click();
    await sees(dialogs[1], 'Nothing was done');
    await sees(dialogs[1], /step two/);
    assert.equal((await setOf('shared')).status.rollout.step, 'two');

    // A resume names no revision, but it would start the one that was stored after its preview.
    const resume = {action: 'resume', kind: 'MachineSet', namespace: 'shop', name: 'shared'};
    await call(server, ada, 'actions', {...resume, action: 'pause'});
    const {digest} = (await call(server, ben, 'actions/preview', resume)).json();
    await changeKubelet('shared', 'kubelet-1.34.6');
    assert.equal((await call(server, ben, 'actions', {...resume, digest})).status, 409);
    assert.deepEqual(writesOf(ben.name), []);
  },
};
