// first_line.js ADDRESS: keeps the overview open, and writes its first problem to RUN_DIR/first-line whenever that changes. Each gets a
// picture, RUN_DIR/overview-REASON.png. For e2e/kubeadm/on_call.sh.
import {writeFileSync} from 'node:fs';
import {setTimeout as sleep} from 'node:timers/promises';
import {newPage, show} from './browser.js';
import {RUN_DIR} from './cluster.js';

const page = await newPage();
await show(page, process.argv[2]);
for (let known; ; await sleep(500)) {
  const [line = ''] = await page.locator('.concerns li:first-child > div').allInnerTexts();
  if (line === known) continue;
  known = line;
  const [reason = 'none'] = await page.locator('.concerns .reason').allInnerTexts();
  await page.screenshot({path: `${RUN_DIR}/overview-${reason}.png`});
  writeFileSync(`${RUN_DIR}/first-line`, `${line.replaceAll('\n', ' ')}\n`);
}
