// The browser's side of ChatJobsIT.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

/** @import { Page } from 'playwright-core' */

/** @type {(page: Page, selector: string, text: string | RegExp) => Promise<void>} */
const see = (page, selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();
/** @type {(page: Page, name: string) => Promise<void>} */
const press = (page, name) => page.getByRole('button', { name, exact: true, disabled: false }).click();

/** @type {(page: Page, service: string, json: string) => Promise<void>} */
async function submit(page, service, json) {
  await press(page, 'New job');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Service').fill(service);
  await dialog.getByLabel('Content').fill(json);
  await dialog.getByLabel('Send as JSON').check();
  await press(page, 'Submit job');
}

/** @param {Page} page */
async function doneJobShowsItsStory(page) {
  await submit(page, 'refund', '{');
  await see(page, '#dialog .problem', 'JSON');
  await press(page, 'Close');
  await submit(page, 'refund', '4700');
  await page.getByLabel('Comment').fill('as agreed');
  await press(page, 'Answer: Yes');
  await see(page, '#story [data-kind=ended]', 'Done');
  await page.reload();
  await see(page, '#story', /Alice submitted.*value 0.*Child mail.*Refund \*\*4700\*\*\?.*Alice answered Yes.*as agreed.*Done/);
  await page.locator('#story summary').getByText('receipt').click();
  await see(page, '#story pre', /^x{5000}$/);
  await press(page, 'Show 45 more');
  assert.equal(await page.locator('#story [data-kind=step] time').count(), 51);
  for (const width of [400, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    const cut = await page
      .locator('#job, #story .line')
      .evaluateAll((all) => all.filter((box) => box.scrollWidth > box.clientWidth).length);
    assert.equal(cut, 0, `nothing is cut off at ${width} pixels`);
  }
}

/** @param {Page} page */
async function jobWithoutWorkerSaysSo(page) {
  await submit(page, 'refnud', '1');
  await see(page, '#job-obstacle', /No worker takes refnud.*refund/);
  await page.getByRole('link', { name: 'All jobs' }).click();
  await see(page, '#unserved', 'No worker takes refnud');
  await see(page, '#backlog', 'No ended job has been dropped yet');
}

/** @param {Page} page */
async function cancelSparesAJobThatWasNotCounted(page) {
  await press(page, '1 waiting');
  await press(page, 'Cancel all waiting jobs');
  await see(page, '#dialog', 'Cancel 1 waiting job?');
  await step('submit another');
  await press(page, 'Cancel 1 job');
  await see(page, '#counts', /1 waiting.*1 cancelled/);
}

/** @param {Page} page */
async function failuresAreChangedByService(page) {
  await press(page, '63 failed');
  await page.locator('#job-service').selectOption('scan');
  await see(page, '#bulk', '60 failed jobs of scan');
  await press(page, 'Retry all failed jobs');
  await press(page, 'Retry 60 jobs');
  await see(page, '#bulk-outcome', 'Retried 60 failed jobs of scan.');
  await see(page, '#counts', '60 done');
  await page.locator('#job-service').selectOption('');
  await see(page, '#bulk', /3 failed jobs\s/);
  await page.locator('#job-rows').getByRole('link', { name: 'print' }).first().click();
  await see(page, '#job-errors', 'errorDetails');
  await page.goBack();
  await press(page, 'Forget all failed jobs');
  await press(page, 'Forget 3 jobs');
  await see(page, '#counts', /^0 failed/);
}

/** @param {Page} page */
async function managerCancelsTheSuccessorOfAReplacedJob(page) {
  await step('pause and replace');
  await see(page, '#paused', 'Alice paused index');
  await page.locator('#job-rows tr').filter({ hasText: 'replaced' }).getByRole('link').click();
  await page.locator('#job-facts div').filter({ hasText: 'Replaced by' }).getByRole('link').click();
  await page.locator('#job-actions').getByRole('button', { name: 'Cancel' }).click();
  await press(page, 'Cancel the job');
  await see(page, '#job-facts', 'Cancelled by');
}

await withBrowser(async (open) => {
  const page = await open(process.argv[2]);
  await doneJobShowsItsStory(page);
  await jobWithoutWorkerSaysSo(page);
  await cancelSparesAJobThatWasNotCounted(page);
  await failuresAreChangedByService(page);
  await managerCancelsTheSuccessorOfAReplacedJob(await open(process.argv[3]));
});
