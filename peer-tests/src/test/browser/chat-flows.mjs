// The browser's side of ChatFlowsIT.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

/** @import { Page } from 'playwright-core' */

const [link, markup] = process.argv.slice(2);

/** @type {(page: Page, selector: string, text: string | RegExp) => Promise<void>} */
async function see(page, selector, text) {
  await page.locator(selector).filter({ hasText: text }).first().waitFor();
  assert.equal(await page.locator('.sheet img').count(), 0);
}

/** @type {(page: Page, name: string) => Promise<void>} */
async function openJob(page, name) {
  await page.getByRole('link', { name: 'Jobs', exact: true }).click();
  await page.getByRole('link', { name }).click();
}

/** @param {Page} page */
async function childrenAreFolded(page) {
  await see(page, '#job-rows', /idle late.*split book.*read early/);
  await see(page, '#job-rows', `Waits for the signal ${markup}`);
  await see(page, '#job-rows', 'Waits for its children');
  assert.equal(await page.locator('#job-rows tr').count(), 6);
  await page.getByRole('button', { name: '32 children: 1 failed, 31 waiting' }).click();
  await see(page, '#job-rows .children', '22 more');
  for (const width of [375, 1150]) {
    await page.setViewportSize({ width, height: 800 });
    const hidden = await page.locator('.table:has(#job-table)').evaluate((box) => box.scrollWidth - box.clientWidth);
    assert.equal(hidden, 0, `no button is cut off at ${width} pixels`);
  }
  await page.getByRole('link', { name: markup }).click();
  await see(page, '#job-actions', /^Forget$/);
  await page.locator('#job-facts a').click();
  await see(page, '#job-children li:first-child', `failed ${markup} unreadable`);
}

/** @param {Page} page */
async function outputIsBoundedAndMarked(page) {
  await openJob(page, 'write essay');
  await see(page, '#output-text', `${markup}1`);
  await step('go on');
  await see(page, '#output-text', `The output has started again, in attempt 2.${markup}2`);
  await step('go on');
  await see(page, '#output-note', 'Only the end');
  await see(page, '#output-text', /the end$/);
  assert.equal((await page.locator('#output-text').textContent()).length, 100_000);
  await step('go on');
  await see(page, '#job-progress', 'flooded');
  await page.reload();
  await see(page, '#output-text', 'Some output is missing here.A part that is not text');
  await step('go on');
}

/** @param {Page} page */
async function onlyTheFirstAnswerCounts(page) {
  const send = page.getByRole('button', { name: 'Send answer' });
  await openJob(page, 'ask twice');
  await see(page, '#wait-reason', markup);
  await page.getByLabel('Your answer').fill('yes');
  await step('wake the job');
  await see(page, '#story', 'Alice sent the signal other');
  await page.keyboard.type(', please');
  await send.click();
  await see(page, '#job-progress', 'yes, please');
  await see(page, '#story', `Alice sent the signal ${markup}`);

  await see(page, '#wait-reason', 'second');
  assert.equal(await page.getByLabel('Your answer').inputValue(), '');
  await page.getByLabel('Your answer').fill('too late');
  await step('answer elsewhere');
  await see(page, '#signal-status', 'does not accept answers from you');
  await send.click();
  await see(page, '#signal-problem', 'This text was not sent');
}

await withBrowser(async (open) => {
  const page = await open(link);
  await childrenAreFolded(page);
  await outputIsBoundedAndMarked(page);
  await onlyTheFirstAnswerCounts(page);
});
