// Writes the pictures of the README and of docs/console.md, from the console that run.sh has started.
import {readFileSync} from 'node:fs';
import {begin, closeBrowser, newPage, sees, show} from './browser.js';
import {ROOT, RUN_DIR} from './cluster.js';

const address = () => readFileSync(`${RUN_DIR}/console.log`, 'utf8').trim().split(' ').at(-1);

async function picture(name, path, height, {prepare, ...options} = {}) {
  const page = await newPage(undefined, {viewport: {width: 1280, height}, ...options});
  await page.goto(address());
  await show(page, new URL(path, address()).href);
  await prepare?.(page);
  await page.screenshot({path: `${ROOT}/docs/console/${name}.png`, animations: 'disabled'});
  console.log(`docs/console/${name}.png`);
}

await picture('overview', '/', 856, {prepare: (page) => sees(page, /needs a person$/, 150)});
await picture('cluster', '/clusters/default/hz-a', 686);
await picture('rollout', '/machinesets/default/workers', 886, {colorScheme: 'dark'});
await picture('release', '/channels/demo', 680);
await picture('action', '/channels/demo', 800, {colorScheme: 'dark', prepare: (page) => begin(page, 'Approve')});
await picture('calendar', '/calendar', 500);
await closeBrowser();
