// The browser's side of ChatAgentIT. With SCREENSHOTS, it saves pictures in that directory.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

/** @import { Page } from 'playwright-core' */

/** @type {(page: Page, selector: string, text: string | RegExp) => Promise<void>} */
const see = (page, selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();
/** @type {(page: Page, name: string) => import('playwright-core').Locator} */
const buttonOf = (page, name) => page.getByRole('button', { name, exact: true, disabled: false });

/** @type {(page: Page, text: string) => Promise<void>} */
async function say(page, text) {
  await page.locator('#agent-draft').fill(text);
  await page.keyboard.press('Enter');
  await see(page, '.turn:last-child .bubble', text);
}

/** @type {(page: Page, name: string) => Promise<void>} */
async function fitsBothWidths(page, name) {
  for (const width of [1280, 400]) {
    await page.setViewportSize({ width, height: 800 });
    const cut = await page.locator('main, #agent > *').evaluateAll((all) => all.filter((box) => box.scrollWidth > box.clientWidth).length);
    assert.equal(cut, 0, `nothing is cut off at ${width} pixels`);
    if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/agent-${name}-${width}.png` });
  }
  await page.setViewportSize({ width: 1280, height: 800 });
}

/** @param {Page} page */
async function approvalOutlivesAReloadAndTheWorker(page) {
  await buttonOf(page, 'Chat support of Bob').click();
  await say(page, 'Hello');
  await see(page, '.turn', 'your message 1');
  await say(page, 'Please refund order 17');
  await buttonOf(page, 'Answer: Approve').waitFor();
  await fitsBothWidths(page, 'asks');
  await page.locator('#agent-draft').fill('Thank');
  await step('kill the worker');
  await page.reload();
  await see(page, '#turns', /Hello.*message 1.*order 17.*ask a colleague.*refund.*48\.00 EUR/);
  assert.equal(await page.locator('#agent-draft').inputValue(), 'Thank');
  await buttonOf(page, 'Answer: Approve').click();
  await see(page, '.turn-status', 'no worker');
  await step('start a worker');
  await see(page, '.turn', 'The shop says: Refunded.');
  await say(page, 'Thank you');
  await see(page, '.turn', 'your message 3');
  await page.reload();
  await see(page, '.turn', /colleague.*refund.*done.*48\.00 EUR.*Alice answered Approve.*Refunded/);
  assert.equal(await page.locator('.turn .text').filter({ hasText: 'colleague' }).count(), 1);
}

/** @param {Page} page */
async function newMessageStopsATurnThatAsks(page) {
  await say(page, 'Refund order 18');
  await see(page, '#agent-hint', 'A new message stops');
  await say(page, 'No, leave it');
  await see(page, '#turns', /order 18.*Stopped.*leave it.*scripted model/);
  await page.locator('.turn .ask').waitFor({ state: 'detached' });
  await fitsBothWidths(page, 'done');
  await page.getByRole('link', { name: 'Agents' }).click();
  await see(page, '#conversations', /support.*5 turns/);
  await fitsBothWidths(page, 'list');
}

/** @param {Page} page */
async function liveTextIsShownUntilStop(page) {
  await buttonOf(page, 'Chat with ponder').click();
  await say(page, 'Take your time');
  await see(page, '.turn strong', 'Well');
  await page.reload();
  await see(page, '.turn strong', 'Well');
  await say(page, 'Be quick');
  await see(page, '.turn-status', 'Waits for the turn before');
  await buttonOf(page, 'Stop').click();
  await see(page, '#turns', /Well.*Stopped.*Be quick.*At once/);
}

await withBrowser(async (open) => {
  const page = await open(process.argv[2]);
  await approvalOutlivesAReloadAndTheWorker(page);
  await newMessageStopsATurnThatAsks(page);
  await liveTextIsShownUntilStop(page);
});
