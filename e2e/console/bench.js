// `make bench-console`: what the console costs with one cluster of 10,000 machines, of which 50 change each second. No operator runs:
// the objects are written here. It prints figures, and never judges. BENCH_PLUGIN names another kubectl-endstate, whose console runs beside it.
import {spawnSync} from 'node:child_process';
import {readFileSync} from 'node:fs';
import {setTimeout as sleep} from 'node:timers/promises';
import {closeBrowser, newPage} from './browser.js';
import {call, kubectl, openStream, person, run, startTeamConsole, until} from './cluster.js';
import {keepChanging, makeFleet, removeMachine} from './large_fleet.js';

const machines = Number(process.env.BENCH_MACHINES ?? 10_000);
const seconds = 30;
const tabs = [['clusters/default/large', 'clusters/default/large/map'], ['overview'], ['machinesets/default/workers'], ['hosts']];
const ticks = Number(await run('getconf', ['CLK_TCK']));

function cpuSeconds(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
  return (Number(fields[11]) + Number(fields[12])) / ticks;
}
const peakMiB = (pid) => Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1024;
const spread = (times) => `median ${Math.round(times.sort((a, b) => a - b)[times.length >> 1])} ms, at most ${Math.round(times.at(-1))} ms`;

async function watches() {
  const lines = (await kubectl('get --raw /metrics')).match(/^apiserver_longrunning_requests.*group="endstate.dev".*WATCH.*$/gm) ?? [];
  return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

await makeFleet(machines);
function timed(program, ...words) {
  const began = performance.now();
  const {stdout} = spawnSync(program, [...words, '--kubeconfig', `${process.env.RUN_DIR}/kubeconfig`], {maxBuffer: Infinity});
  return {stdout, time: performance.now() - began};
}
const [answered, listed] = [[], []];
for (let i = 0; i < 7; i++) {
  const list = timed(
    process.env.KUBECTL,
    'get',
    '--disable-compression',
    '--raw',
    '/apis/endstate.dev/v1alpha1/machines?resourceVersion=0',
  );
  const status = timed(`${process.env.BUILD_BIN}/kubectl-endstate`, 'status');
  if (!list.stdout.includes('workers-00000') || !/No operator leads.*A rack is down: 40 of/s.test(status.stdout))
    throw new Error(`status says: ${status.stdout}`);
  listed.push(list.time);
  answered.push(status.time);
}
console.log(`status answers after: ${spread(answered)}; kubectl gets only the raw Machines after: ${spread(listed)}`);

const server = await startTeamConsole();
const consoles = [{name: 'this build', ...server, streams: []}];
const other = process.env.BENCH_PLUGIN;
if (other) consoles.push({name: other, ...(await startTeamConsole({program: other})), streams: []});
const viewers = [];
for (let i = 0; i < 100; i++) viewers.push(await person(`viewer-${i}`, ['endstate-view']));
for (const one of consoles)
  await until('the console has read the fleet', async () => (await call(one, viewers[0], 'overview')).status === 200);
const changes = keepChanging(machines, 50);

for (const count of [0, 1, 100]) {
  for (const {streams, ...one} of consoles)
    while (streams.length < count) streams.push(await openStream(one, viewers[streams.length], tabs[streams.length % tabs.length]));
  await sleep(3000);
  const [cpu, changed] = [consoles.map(({pid}) => cpuSeconds(pid)), changes.count];
  await sleep(seconds * 1000);
  for (const [i, {name, pid, streams}] of consoles.entries()) {
    if (streams.some((stream) => !stream.text.includes('event: page'))) throw new Error('a viewer has received no page');
    console.log(
      `${count} viewers, ${name}: ${((cpuSeconds(pid) - cpu[i]) / seconds).toFixed(3)} cores, ${Math.round(peakMiB(pid))} MiB at most`,
    );
  }
  console.log(`${await watches()} watches; ${((changes.count - changed) / seconds).toFixed(1)} changes a second`);
}
await consoles[1]?.stop();

// With these 100 viewers: from the navigation, with an empty cache, until all machines are on the canvases.
const isDrawn = (count) => [...document.querySelectorAll('canvas')].reduce((sum, c) => sum + Number(c.dataset.drawn), 0) === count;
// Not by waitForFunction, whose own script would keep a new page busy. The timer runs after the frame that shows the map.
const whenShown = `new Promise((done) => {
  const look = () => ((${isDrawn})(${machines}) ? setTimeout(() => done(performance.now())) : requestAnimationFrame(look));
  requestAnimationFrame(look);
  setTimeout(done, 60_000, Infinity);
})`;
const drawn = [];
let page;
for (let i = 0; i < 7; i++) {
  await page?.context().close();
  page = await newPage(viewers[0]);
  await sleep(2000); // Chromium is still ending the processes of the last try, and starting new ones
  await page.goto(`${server.origin}/clusters/default/large`);
  drawn.push(await page.evaluate(whenShown));
}
console.log(`the map of ${machines} machines is drawn after: ${spread(drawn)}`);
await page.screenshot({path: `${process.env.RUN_DIR}/map.png`, fullPage: true});

const appeared = [];
for (let i = 1; i <= 15; i++) {
  await sleep(Math.random() * 500);
  const began = performance.now();
  await removeMachine(machines - i);
  await page.waitForFunction(isDrawn, machines - i);
  appeared.push(performance.now() - began);
}
console.log(`a change is on the map after: ${spread(appeared)}`);

const first = await newPage(viewers[0]);
await first.goto(server.origin);
await first.getByRole('link', {name: 'large'}).first().waitFor();
const bytes = await first.evaluate(() => performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0));
console.log(`the first load has ${((bytes + (await call(server, viewers[0], 'overview')).text.length) / 1000).toFixed(1)} KB`);
await closeBrowser();
process.exit();
