// The browser's side of ChatTroubleIT. With SCREENSHOTS, it saves pictures in that directory.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

/** @import { Page } from 'playwright-core' */

const [link, linkWithoutRooms] = process.argv.slice(2);

/** @type {(page: Page, selector: string, text: string | RegExp) => Promise<void>} */
const see = (page, selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();
/** @type {(page: Page, name: string) => Promise<void>} */
const press = (page, name) => page.getByRole('button', { name, exact: true }).first().click();
/** @param {Page} page */
const texts = (page) => page.locator('.message .text').allTextContents();

/** @type {(page: Page, name: string) => Promise<void>} */
async function picture(page, name) {
  for (const width of process.env.SCREENSHOTS ? [360, 1280] : []) {
    await page.setViewportSize({ width, height: 800 });
    await page.screenshot({ path: `${process.env.SCREENSHOTS}/trouble-${name}-${width}.png` });
  }
}

/** @type {(page: Page, text: string) => Promise<void>} */
async function type(page, text) {
  await page.locator('#send:enabled').waitFor();
  await page.locator('#draft').fill(text);
  await page.keyboard.press('Enter');
}

/** @param {Page} page */
async function toolsCoverNoMessageOnAPhone(page) {
  await page.setViewportSize({ width: 360, height: 800 });
  const message = page.locator('.message', { hasText: 'plan' });
  await message.hover();
  await message.getByRole('button', { name: 'As typed' }).click();
  const [tools, text] = await Promise.all(['.tools', '.text'].map((part) => message.locator(part).boundingBox()));
  assert.ok(tools.y >= text.y + text.height, 'the tools are below the text');
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/trouble-tools-360.png` });
  await page.setViewportSize({ width: 1280, height: 800 });
}

/** @param {Page} page */
async function draftsSurviveAReloadWithTheirReaders(page) {
  await page.locator('#draft').fill('for all');
  await press(page, 'Call slow of Alice');
  await page.locator('#draft').fill('for Alice');
  await page.reload();
  await see(page, '#readers', 'members of team');
  assert.equal(await page.locator('#draft').inputValue(), 'for all');
  await page.locator('#draft').fill('');
  await press(page, 'Call slow of Alice');
  assert.equal(await page.locator('#draft').inputValue(), 'for Alice');
}

/** @param {Page} page */
async function callSaysHowLongItIsSilentAndWhoHasGone(page) {
  await type(page, 'read it');
  await see(page, '.call .state', /^no output for \d+ s$/);
  await step('print a line');
  await see(page, '.call .state', /^last output \d+ s ago$/);
  await picture(page, 'silent');
  await press(page, 'Stop');
  await step('end the service');
  await page.locator('#services-section').waitFor({ state: 'hidden' });
  await type(page, 'again');
  await see(page, '.call.failed .problem', /^Alice no longer offers slow, or cannot be reached\. Call again when it is back\.$/);
  await press(page, 'Back to the room');
}

/** @param {Page} page */
async function unsentMessageKeepsItsPlaceAndIsEditedOrDismissed(page) {
  const json = { code: 'overloaded', detail: 'too many requests are open' };
  await page.route(/api\/feed\?/, (route) =>
    route.request().postDataJSON().method === 'publish' ? route.fulfill({ status: 503, json }) : route.continue(),
  );
  for (const text of ['first', 'second']) {
    await type(page, text);
    await see(page, '.message.failed', text);
  }
  await page.unrouteAll();
  await step('say more');
  await see(page, '.message', 'More');
  assert.deepEqual((await texts(page)).slice(-3), ['first', 'second', 'More']);
  await picture(page, 'unsent');

  await page.locator('#draft').fill('typed');
  await press(page, 'Edit');
  await page.locator('.message.failed', { hasText: 'first' }).waitFor({ state: 'detached' });
  await press(page, 'Dismiss');
  await page.locator('.message.failed').waitFor({ state: 'detached' });
  await page.keyboard.press('Enter');
  await see(page, '.message:not(.outgoing)', 'typed');
  assert.deepEqual((await texts(page)).slice(-2), ['More', 'typed\nfirst']);
  await page.reload();
  await page.locator('#send:enabled').waitFor();
  assert.equal(await page.locator('#draft').inputValue(), '', 'what was sent is no draft');
}

/** @param {Page} page */
async function messagesAndFilesWaitForTheNode(page) {
  const second = await page.context().newPage();
  await step('stop the node');
  await see(page, '#outage', 'Messages and files wait');
  await type(page, 'during the outage');
  const uploads = [];
  page.on('request', (request) => request.url().includes('api/upload') && uploads.push(request));
  await page.locator('#chooser').setInputFiles({ name: 'notes.txt', mimeType: 'text/plain', buffer: Buffer.from('notes') });
  await see(page, '#uploads', /notes\.txt.*Waiting/);
  await picture(page, 'outage');
  await second.goto(page.url());
  await see(second, '#start', 'This room cannot be read while no node answers');
  await picture(second, 'outage-reloaded');
  assert.equal(uploads.length, 0, 'no upload runs into its time-out');

  await step('start the node');
  for (const tab of [page, second]) {
    await see(tab, '.message:not(.outgoing)', 'during the outage');
    await see(tab, '.attachment', 'notes.txt');
    assert.equal(await tab.locator('.attachment').count(), 1);
  }
  await second.close();
}

/** @param {Page} page */
async function removedMemberIsToldSo(page) {
  const address = page.url();
  await page.goto('about:blank');
  await step('remove Bob');
  await page.goto(address);
  await see(page, '#start', 'You are no longer in this room.');
  await see(page, '.notice', 'You were removed from this room');
  await picture(page, 'removed');
}

await withBrowser(async (open) => {
  const page = await open(link);
  await toolsCoverNoMessageOnAPhone(page);
  await draftsSurviveAReloadWithTheirReaders(page);
  await callSaysHowLongItIsSilentAndWhoHasGone(page);
  await unsentMessageKeepsItsPlaceAndIsEditedOrDismissed(page);
  await messagesAndFilesWaitForTheNode(page);
  await removedMemberIsToldSo(page);
  await see(await open(linkWithoutRooms), '#start', 'If you were in one, you have been removed');
});
