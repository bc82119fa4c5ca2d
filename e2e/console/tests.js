// Runs the cases of each *_test.js one after the other. The first files only look at the demo's fleet; the later ones change it.
import {closeBrowser, openPages} from './browser.js';
import {person, RUN_DIR, startTeamConsole} from './cluster.js';
import {openShop} from './shop.js';

const files = (process.env.E2E_STORIES || 'pages access commands story trouble actions').split(' ');
const operating = ['endstate-view', 'endstate-edit', 'endstate-admin', 'endstate-releaser', 'endstate-release-approver'];
const world = {
  server: await startTeamConsole(),
  ada: await person('ada', operating),
  ben: await person('ben', operating),
  reader: await person('reader', ['endstate-view']),
  tenant: await person('tenant', ['endstate-view', 'endstate-edit'], 'shop'),
};
await openShop();

let failed = 0;
for (const file of files) {
  const {default: cases} = await import(`./${file}_test.js`);
  for (const [claim, test] of Object.entries(cases)) {
    try {
      await test(world);
      const faults = openPages().flatMap((page) => page.faults ?? []);
      if (faults.length > 0) throw new Error(`the page has logged: ${faults.join('; ')}`);
      console.log(`ok - ${claim}`);
    } catch (error) {
      console.log(`not ok - ${claim}\n${error.stack.replace(/^/gm, '    ')}`);
      await openPages()
        .at(-1)
        ?.screenshot({path: `${RUN_DIR}/failed-${++failed}.png`})
        .catch(() => {});
      process.exitCode = 1;
    }
    for (const page of openPages()) await page.context().close();
  }
}
await closeBrowser();
process.exit();
