// Who may see and do what.
import assert from 'node:assert/strict';
import {once} from 'node:events';
import {createServer, get as httpGet} from 'node:http';
import {showcase} from './addresses.js';
import {newPage, sees, show} from './browser.js';
import {
  adminConfig,
  BUILD_BIN,
  call,
  get,
  kubeconfigFor,
  kubectl,
  openStream,
  patch,
  run,
  startConsole,
  startTeamConsole,
  until,
  writesOf,
} from './cluster.js';
import {setOf} from './shop.js';

const ofOthers = /default|hz-a|workers|host-00|prod-a|demo/;
const pauseTills = {action: 'pause', kind: 'MachineSet', namespace: 'shop', name: 'tills'};

async function everyAction() {
  const repair = (await get('repairs -n default')).items.find((one) => one.spec.rule === 'kernel');
  const machine = (await get('machines.endstate.dev -n default -l pool=workers')).items.find((one) => !one.status.signs);
  const on = (kind, name, actions) =>
    actions
      .split(' ')
      .map((action) => ({action, kind, name, namespace: kind === 'ReleaseChannel' ? '' : 'default', text: 'x', replicas: 1}));
  return [
    ...on('MachineSet', 'workers', 'pause resume promote abort retry undo scale'),
    ...on('Cluster', 'hz-a', 'pause resume abort'),
    ...on('ReleaseChannel', 'demo', 'pause resume undo approve reject'),
    ...on('Machine', machine.metadata.name, 'repair'),
    ...on('Repair', repair.metadata.name, 'acknowledge release cancel'),
    ...on('Host', 'host-0001', 'maintain end-maintenance release'),
  ];
}

export default {
  async 'a viewer with rights in one namespace receives no byte about another, in replies or in the stream'({server, ada, tenant}) {
    const {followed, asked} = await showcase();
    const own = ['clusters/shop/store', 'clusters/shop/store/map', 'machinesets/shop/tills', 'hosts?namespace=default', 'search?q=w'];
    const paths = [...followed, ...own];
    const streams = await Promise.all(paths.map((path) => openStream(server, tenant, [path])));
    const witness = await openStream(server, ada, ['overview']);
    for (const [namespace, name] of [
      ['default', 'hz-a'],
      ['shop', 'store'],
    ])
      await patch(`clusters.endstate.dev ${name} -n ${namespace}`, {spec: {paused: true}});
    await until('the streams have the change', () => streams[0].text.includes('"paused":true') && witness.text.includes('"paused":true'));
    for (const [namespace, name] of [
      ['default', 'hz-a'],
      ['shop', 'store'],
    ])
      await patch(`clusters.endstate.dev ${name} -n ${namespace}`, {spec: {paused: null}});
    assert.match(witness.text, ofOthers);
    for (const [i, stream] of streams.entries()) {
      assert.match(stream.text, /event: page/);
      assert.doesNotMatch(stream.text.replaceAll(JSON.stringify(paths[i]), ''), ofOthers); // without the path that the viewer has sent
    }
    for (const stream of [witness, ...streams]) stream.close();
    for (const path of [...paths, ...asked, 'hosts?format=csv'])
      assert.doesNotMatch((await call(server, tenant, path)).text, ofOthers, path);
    // Not even whether something exists.
    for (const path of ['machinesets/default/NAME', 'machinesets/default/NAME/revisions', 'actions/preview']) {
      const about = async (name) => {
        const reply = await call(
          server,
          tenant,
          path.replace('NAME', name),
          path.startsWith('actions') ? {...pauseTills, namespace: 'default', name} : undefined,
        );
        return `${reply.status} ${reply.text.replaceAll(name, 'NAME')}`;
      };
      assert.equal(await about('workers'), await about('nothing'));
    }
  },

  async 'a viewer who may only read can change nothing, and is told which right is missing'({server, reader}) {
    const statuses = [];
    for (const action of await everyAction()) statuses.push((await call(server, reader, 'actions', action)).status);
    assert.ok(statuses.filter((status) => status === 422).length >= 15, statuses.join()); // the others have nothing to do
    assert.deepEqual(writesOf(reader.name), []);
    const page = await newPage(reader);
    await show(page, `${server.origin}/machinesets/default/workers`);
    await sees(page, 'You lack the right to patch machinesets and to patch machinesets/scale in default.');
    assert.equal(await page.locator('.offers button:enabled').count(), 0);
  },

  async "without an accepted token there is no data, and no header names a user; the console's own account can only watch"({server}) {
    const claims = {'X-Forwarded-User': 'endstate-admin', 'X-Remote-User': 'endstate-admin', 'Impersonate-User': 'endstate-admin'};
    for (const who of [undefined, {token: 'wrong'}]) {
      for (const path of ['overview', 'stream?path=overview']) assert.equal((await call(server, who, path, undefined, claims)).status, 401);
      assert.equal((await call(server, who, 'actions', pauseTills, claims)).status, 401);
    }
    const rights = await kubectl('auth can-i --list --no-headers --as system:serviceaccount:endstate-system:endstate-console');
    assert.doesNotMatch(rights, /secrets|patch|update|delete|impersonate/);
  },

  async "on loopback, the printed address works once, and shows what the user's own kubeconfig may read"({tenant}) {
    const own = await startConsole(await kubeconfigFor('tenant', tenant.token, {namespace: 'shop'}));
    const [first, second] = [await newPage(), await newPage()];
    await first.goto(own.printed[0]);
    await first.getByRole('link', {name: 'store'}).waitFor();
    assert.equal(first.url(), `${own.origin}/`);
    assert.doesNotMatch(await first.locator('body').innerText(), ofOthers);
    await second.goto(own.printed[0]);
    await sees(second, 'Each one works once');
    await second.goto(own.printed[1]);
    await second.getByRole('link', {name: 'store'}).waitFor();
    assert.equal(await own.stop(), 0);
    const everywhere = run(`${BUILD_BIN}/kubectl-endstate`, ['console', '--kubeconfig', adminConfig, '--address', '0.0.0.0']);
    await assert.rejects(everywhere, /listens only on 127.0.0.1/);
  },

  async 'another origin can neither read nor act, although the browser has the cookie'() {
    const own = await startConsole(adminConfig);
    const other = createServer((_, response) =>
      response.setHeader('Content-Type', 'text/html').end('<!doctype html><title>other</title>'),
    ).unref();
    await once(other.listen(0, '127.0.0.1'), 'listening');
    const page = await newPage();
    await page.goto(own.printed[0]);
    await sees(page, 'hz-a');
    await page.goto(`http://127.0.0.1:${other.address().port}/`); // the same site, so cookies are sent
    const got = await page.evaluate(
      async ([origin, body]) => {
        const tried = (path, more) =>
          fetch(`${origin}/api/v1/${path}`, {credentials: 'include', ...more}).then(
            (r) => r.text(),
            () => '',
          );
        const frame = document.body.appendChild(Object.assign(document.createElement('iframe'), {src: origin}));
        await new Promise((done) => (frame.onload = done));
        return Promise.all([
          tried('overview'),
          tried('stream?path=overview'),
          tried('actions', {method: 'POST', body, mode: 'no-cors'}),
          tried('actions', {method: 'POST', body, headers: {'Content-Type': 'application/json'}}),
        ]);
      },
      [own.origin, JSON.stringify(pauseTills)],
    );
    assert.deepEqual(got, ['', '', '', '']);
    assert.equal(await page.frames()[1].locator('#console').count(), 0);
    assert.equal((await setOf('tills')).metadata.annotations['endstate.dev/paused'], undefined);
    page.faults.length = 0;

    const [{name, value}] = await page.context().cookies(`${own.origin}/api/`);
    const statusWith = async (headers) =>
      (await once(httpGet(`${own.origin}/api/v1/overview`, {headers: {Cookie: `${name}=${value}`, ...headers}}), 'response'))[0].statusCode;
    assert.equal(await statusWith({}), 200);
    assert.equal(await statusWith({Origin: 'http://127.0.0.1:1'}), 403);
    assert.equal(await statusWith({Host: 'rebound.example.com'}), 403);
    await own.stop();
  },

  async 'a viewer beyond the limit of streams asks again and again, and sees changes too'({ada, ben}) {
    const server = await startTeamConsole({flags: ['--max-streams-per-user=1']});
    const streams = [await openStream(server, ada, []), await openStream(server, ada, []), await openStream(server, ben, [])];
    assert.deepEqual(
      streams.map((stream) => stream.status),
      [200, 429, 200],
    );
    const page = await newPage(ada);
    await show(page, `${server.origin}/clusters/shop/store`);
    await sees(page, 'Every 3 s');
    await patch('clusters.endstate.dev store -n shop', {spec: {paused: true}});
    await sees(page.locator('.title'), 'Paused');
    await patch('clusters.endstate.dev store -n shop', {spec: {paused: null}});
    assert.equal(await server.stop(), 0);
  },
};
