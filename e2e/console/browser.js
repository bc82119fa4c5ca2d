// Debian's Chromium, and what tests do in it again and again.
import {chromium} from 'playwright-core';
import {run} from './cluster.js';

const browser = await chromium.launch({executablePath: await run('sh', ['-c', 'command -v chromium'])});
export const closeBrowser = () => browser.close();
export const openPages = () => browser.contexts().flatMap((context) => context.pages());

export const wide = {width: 1360, height: 860};
export const phone = {width: 390, height: 844};

// `who` comes through an authenticating proxy, which adds their token to each request. page.faults collects exceptions, and whatever the
// Content-Security-Policy refuses.
export async function newPage(who, options = {}) {
  const extraHTTPHeaders = who ? {Authorization: `Bearer ${who.token}`} : {};
  const context = await browser.newContext({viewport: wide, locale: 'en-GB', timezoneId: 'Europe/Berlin', extraHTTPHeaders, ...options});
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  page.faults = [];
  page.on('pageerror', (error) => page.faults.push(error.message));
  page.on(
    'console',
    (message) => message.type() === 'error' && !message.text().startsWith('Failed to load resource') && page.faults.push(message.text()),
  );
  return page;
}

export const sees = (within, text, seconds = 60) =>
  within
    .getByText(text)
    .first()
    .waitFor({timeout: seconds * 1000});

export async function show(page, address) {
  await page.goto(address);
  await page.locator('h1').waitFor();
  await page.waitForFunction(() => !document.querySelector('.loading, canvas:not([data-drawn])'));
}

// Opens an action's dialog, and returns it when it has a preview.
export async function begin(page, label, text) {
  await page.locator('.offers').getByRole('button', {name: label, exact: true}).click();
  const dialog = page.getByRole('dialog');
  if (text !== undefined) await dialog.locator('input').fill(text);
  await dialog.locator('button[type=submit][aria-disabled=false]').waitFor();
  return dialog;
}
