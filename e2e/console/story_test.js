// On call: from an alert's link to the cause of a stuck rollout, its abort, and the healed fleet.
import assert from 'node:assert/strict';
import {newPage, sees} from './browser.js';
import {rendered, until} from './cluster.js';
import {changeKubelet, machinesOf, newSet} from './shop.js';

const mostSteps = 6;

// The new kubelet makes its node NotReady, and the set is told to wait for a person then. Returns the link of Prometheus' alert.
async function alertAboutStuckRollout(server, name) {
  await newSet(name, 4, {machineTimeoutSeconds: 30, onFailure: {action: 'Pause'}});
  await changeKubelet(name, 'kubelet-sick');
  const {annotations} = await until('an alert names the set', async () => {
    const {data} = await (await fetch(`http://127.0.0.1:${Number(process.env.PORT_BASE) + 90}/api/v1/alerts`)).json();
    return data.alerts.find(({labels}) => labels.set === name && /Rollout(Stuck|Rejected)/.test(labels.alertname));
  });
  return server.origin + annotations.console_url;
}

async function abortFromAlert({server, ada}, name, activate) {
  const page = await newPage(ada);
  let steps = 1;
  const step = async (target) => {
    await target.waitFor();
    steps++;
    await activate(page, target);
  };
  await page.goto(await alertAboutStuckRollout(server, name));
  await sees(page, /^Stalled for/);
  await sees(page, 'kubelet-1.34.3 -> kubelet-sick');
  await page.getByRole('row', {name: /Down.*container runtime is down/}).waitFor();
  await step(page.getByRole('button', {name: 'Abort'}));
  await sees(page.getByRole('dialog'), `kubectl endstate rollout abort machineset/${name} -n shop`);
  await step(page.locator('dialog button[type=submit][aria-disabled=false]'));
  await sees(page.locator('.title'), 'Rolled back');
  await step(page.getByRole('link', {name: 'store'}));
  await sees(page.locator('.title'), 'Healthy');
  await sees(page, '4 of 4 machines ready');
  assert.ok(steps <= mostSteps);
  for (const {status} of await machinesOf(name))
    assert.equal(status.packages.find((p) => p.name === 'kubelet').actual.name, 'kubelet-1.34.3');
}

async function byKeyboard(page, target) {
  for (let tabs = 0; !(await target.evaluate((element) => element === document.activeElement)); tabs++) {
    assert.ok(tabs < 30, "Tab doesn't reach it");
    await page.keyboard.press('Tab');
  }
  await page.keyboard.press('Enter');
}

export default {
  "from an alert's link to the cause of a stuck rollout, its abort and the healed fleet in at most 6 clicks": (world) =>
    abortFromAlert(world, 'clicked', (_, target) => target.click()),
  'the same by keyboard alone': (world) => abortFromAlert(world, 'typed', byKeyboard),

  async "the chart begins the alerts' links with console.url, and leaves them out without it"() {
    const links = async (...values) => {
      const [{spec}] = await rendered('prometheusrule', 'prometheusRule.enabled=true', ...values);
      return spec.groups.flatMap((group) => group.rules.flatMap((rule) => rule.annotations.console_url ?? []));
    };
    assert.ok(
      (await links('console.url=https://c.example.com/')).includes(
        'https://c.example.com/machinesets/{{ $labels.namespace }}/{{ $labels.set }}',
      ),
    );
    assert.deepEqual(await links(), []);
  },
};
