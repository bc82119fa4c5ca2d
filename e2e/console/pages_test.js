// What the pages show, and that everybody can use them.
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';
import Ajv from 'ajv/dist/2020.js';
import axe from 'axe-core';
import {showcase} from './addresses.js';
import {begin, newPage, phone, sees, show, wide} from './browser.js';
import {call, get, kubectl, patch, person, until} from './cluster.js';
import {machinesOf} from './shop.js';

async function expectUsable(page, what) {
  await page.evaluate(axe.source);
  const {violations} = await page.evaluate(() => window.axe.run());
  assert.deepEqual(
    violations.map((v) => `${what}: ${v.id} at ${v.nodes[0].html.slice(0, 200)} ${v.nodes[0].failureSummary}`),
    [],
  );
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${what} is wider than the screen`);
}

const everyPage =
  (colorScheme, viewport) =>
  async ({server, ada, reader}) => {
    const page = await newPage(ada, {colorScheme, viewport});
    for (const path of [...(await showcase()).pages, 'clusters/default/none', 'no/such/page']) {
      await show(page, `${server.origin}/${path}`);
      await page.evaluate(() => document.querySelectorAll('details').forEach((part) => (part.open = true)));
      await expectUsable(page, path);
    }
    await show(page, `${server.origin}/machinesets/default/workers`);
    await begin(page, 'Undo');
    await expectUsable(page, 'the dialog');
    await page.keyboard.press('Escape');
    await page.keyboard.press('/');
    await page.getByRole('combobox').fill('prod');
    await page.getByRole('option').first().waitFor();
    await expectUsable(page, 'the search');
    for (const [who, text] of [
      [reader, 'You lack the right'],
      [undefined, 'Any bearer token'],
    ]) {
      const other = await newPage(who, {colorScheme, viewport});
      await other.goto(`${server.origin}/channels/demo`);
      await sees(other, text);
      await expectUsable(other, text);
    }
  };

export default {
  async 'the overview has what needs a person, the worst first, and each cluster with its change'({server, ada}) {
    const page = await newPage(ada);
    await show(page, server.origin);
    const concerns = await page.locator('.concerns strong').allTextContents();
    assert.match(concerns[0], /^A rack is down/);
    for (const title of ['Release second waits for an approval', 'A rollout waits for a person'])
      assert.ok(concerns.includes(title), title);
    assert.match(
      await page.getByRole('region', {name: 'Clusters'}).locator('tbody tr').first().innerText(),
      /hz-a.*Degraded.*workers.*Waiting.*4 of 50/s,
    );
  },

  async 'the map shows the dead rack, leads to a machine, and has a table with an address of its own'({server, ada}) {
    const [{value, machines}] = (await get('clusters.endstate.dev hz-a')).status.suspects;
    const page = await newPage(ada);
    await show(page, `${server.origin}/clusters/default/hz-a`);
    const canvas = page.getByRole('img', {name: `all of ${value.split('/')[1]}`});
    const hasRed = (element) =>
      element.getContext('2d').getImageData(0, 0, element.width, element.height).data.join().includes(',217,45,37,255,');
    assert.ok(await canvas.evaluate(hasRed));
    await canvas.click({position: {x: 5, y: 24}});
    await page.waitForURL(/\/machines\/default\/workers-/);
    await page.goBack();
    await page.getByLabel('Show as').getByText('Table').click();
    await page.getByLabel('Filter machines').fill(value.split('/')[1]);
    await sees(page, `${machines} of 50`);
    await page.reload();
    await sees(page, `${machines} of 50`);
    assert.equal(await page.getByRole('row', {name: /Down/}).count(), machines);
  },

  async 'a reason leads to its page of the runbook, and "/" finds a host'({server, ada}) {
    const page = await newPage(ada);
    await show(page, server.origin);
    await page.getByRole('link', {name: 'WaitingForPromotion'}).click();
    await sees(page, 'Does it heal by itself?');
    await page.keyboard.press('/');
    await page.getByRole('combobox').waitFor();
    await page.keyboard.type('host-0007');
    await page.keyboard.press('Enter');
    await page.waitForURL('**/hosts/default/host-0007');
  },

  async "the calendar is in the viewer's time zone"({server, ada}) {
    for (const [timezoneId, time] of [
      ['Europe/Berlin', /06:00/],
      ['Asia/Kolkata', /(09|10):30/],
    ]) {
      const page = await newPage(ada, {timezoneId});
      await show(page, `${server.origin}/calendar`);
      assert.match(await page.getByRole('row', {name: /nights/}).innerText(), time);
    }
  },

  async "a host's message with HTML is shown as text, and no cell of the CSV is a formula"({server, ada}) {
    const markup = '<img src=x onerror="window.ran=1"><b>bold</b>';
    const [{metadata, status}] = await machinesOf('tills');
    const time = new Date().toISOString().replace(/\.\d+/, '');
    const condition = {type: 'ReadonlyFilesystem', status: 'True', reason: 'Markup', message: markup, lastTransitionTime: time};
    await kubectl(`patch node ${status.nodeRef.name} --subresource status -p`, JSON.stringify({status: {conditions: [condition]}}));
    await patch(`hosts.endstate.dev ${status.hostRef.name} -n shop`, {
      spec: {maintenance: {reason: markup}, hardware: {vendor: '=1+1', model: '<b>m</b>'}},
    });
    const page = await newPage(ada);
    for (const path of [`machines/shop/${metadata.name}`, 'machinesets/shop/tills', `hosts/shop/${status.hostRef.name}`]) {
      await show(page, `${server.origin}/${path}`);
      await sees(page, markup);
      assert.equal(await page.locator('main img, main b').count(), 0);
    }
    assert.equal(await page.evaluate(() => window.ran), undefined);
    await show(page, `${server.origin}/hosts?state=Maintenance`);
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Download CSV').click()]);
    assert.match(readFileSync(await download.path(), 'utf8'), /^namespace,name,.*\nshop,.*,'=1\+1,<b>m<\/b>,.*\n$/);
    await patch(`hosts.endstate.dev ${status.hostRef.name} -n shop`, {spec: {maintenance: null}});
  },

  async 'an empty page says what to do next'({server}) {
    await kubectl('create namespace empty').catch(() => {});
    const page = await newPage(await person('newcomer', ['endstate-view'], 'empty'));
    for (const [path, text] of [
      ['', 'kubectl endstate create cluster'],
      ['hosts', 'hosts import'],
      ['repairs', 'A RepairPolicy says'],
      ['calendar', 'may not list'],
    ]) {
      await show(page, `${server.origin}/${path}`);
      await sees(page, text);
      await expectUsable(page, `empty ${path}`);
    }
  },

  'axe-core finds no violation on any page: light and wide': everyPage('light', wide),
  'axe-core finds no violation on any page: dark and on a phone': everyPage('dark', phone),

  async 'each address of openapi.json answers as it is described'({server, ada}) {
    const description = (await call(server, undefined, 'openapi.json')).json();
    const ajv = new Ajv({strict: false, validateFormats: false}).addSchema(description, 'api');
    const untried = new Set(Object.keys(description.paths));
    const expectDescribed = async (path, body, status = 200) => {
      const reply = await call(server, ada, path, body);
      assert.equal(reply.status, status, `${path}: ${reply.text}`);
      const form = Object.keys(description.paths).find((one) => new RegExp(`^${one.replace(/\{\w+\}/g, '[^/]+')}(\\?|$)`).test(`/${path}`));
      const {responses} = description.paths[form][body ? 'post' : 'get'];
      const response = responses[status] ?? responses.default;
      const {content} = description.components.responses[response.$ref?.split('/').at(-1)] ?? response;
      assert.ok(ajv.validate(`api${content['application/json'].schema.$ref}`, reply.json()), `${path}: ${JSON.stringify(ajv.errors)}`);
      untried.delete(form);
    };
    const {followed, asked} = await showcase();
    await until('the set has events', async () => (await call(server, ada, asked[3])).json().events.length > 0);
    for (const path of [...followed, ...asked, 'clusters/default/prod-a']) await expectDescribed(path);
    await expectDescribed('hosts?page=x', undefined, 400);
    await expectDescribed('machines/default/none', undefined, 404);
    const abort = {action: 'abort', kind: 'MachineSet', namespace: 'shop', name: 'tills'};
    await expectDescribed('actions/preview', abort);
    await expectDescribed('actions', abort, 422);
    await expectDescribed('actions', {...abort, digest: 'old'}, 409);
    assert.deepEqual([...untried], ['/stream']);
  },
};
