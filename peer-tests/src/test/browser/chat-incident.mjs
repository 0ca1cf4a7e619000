// The browser's side of ChatIncidentIT.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

/** @import { Page } from 'playwright-core' */

const [scenario, link, argument] = process.argv.slice(2);
const PLACE = /In the queue shop on the bus at https?:\/\/127\.0\.0\.1:\d+/;

/** @type {(page: Page, selector: string, text: string | RegExp) => Promise<void>} */
const see = (page, selector, text) => page.locator(selector).filter({ hasText: text, visible: true }).first().waitFor();
/** @type {(page: Page, name: string) => Promise<void>} */
const press = (page, name) => page.getByRole('button', { name, exact: true, disabled: false }).click();
/** @type {(page: Page, name: string) => Promise<void>} */
const follow = (page, name) => page.getByRole('link', { name, exact: true }).first().click();
/** @type {(page: Page, label: string, text: string) => Promise<void>} */
const type = (page, label, text) => page.getByLabel(label, { exact: true }).fill(text);
/** @type {(page: Page) => Record<string, string>} */
const filtersOf = (page) => Object.fromEntries([...new URLSearchParams(page.url().split('#')[1])].filter(([name]) => name !== 'room'));

/** @type {(page: Page, name: string, selector?: string) => Promise<void>} */
async function fitsBothWidths(page, name, selector = '#counts') {
  for (const width of [360, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    await page.locator(selector).evaluate((element) => element.scrollIntoView({ block: element.id === 'counts' ? 'end' : 'start' }));
    if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/jobs-${name}-${width}.png` });
    const cut = await page
      .locator('.sheet, .sheet .table, #bulk, #dialog, #story .line')
      .evaluateAll((all) => all.filter((box) => box.scrollWidth > box.clientWidth).length);
    assert.equal(cut, 0, `nothing of ${name} is cut off at ${width} pixels`);
  }
}

/** @param {Page} page */
async function failures(page) {
  await see(page, '#failure-rows', /^mail java\.io\.IOException.*4 failed.*mail bounced.*1 failed/);
  await follow(page, 'acme');
  await follow(page, '2 failed of mail with java.io.IOException');
  await page.reload();
  assert.deepEqual(filtersOf(page), { tenant: 'acme', state: 'failed', service: 'mail', failure: 'java.io.IOException' });
  await see(page, '#job-range', /^2 jobs\./);
  await press(page, 'Retry all failed jobs');
  await see(page, '#dialog', 'Retry 2 failed jobs of mail with the last error java.io.IOException and the tenant acme?');
  await see(page, '#dialog', PLACE);
  await press(page, 'Retry 2 jobs');
  await see(page, '#counts', /^3 failed.*2 done/);
}

/** @type {(page: Page, filters: Record<string, string>, rows: RegExp) => Promise<void>} */
async function finds(page, filters, rows) {
  for (const [label, text] of Object.entries(filters)) await type(page, label, text);
  await page.keyboard.press('Tab');
  await see(page, '#job-table[aria-busy=false] tbody', rows);
  await press(page, 'Clear filters');
  await see(page, '#job-range', 'Jobs 1 to 25');
}

/** @param {Page} page */
async function search(page) {
  const old = /^donepack order-4711 initech order=4711(?!.*pack)/;
  await see(page, '#job-range', 'Jobs 1 to 25');
  await press(page, 'Next');
  await see(page, '#job-range', 'Jobs 26 to');
  await press(page, 'Previous');
  await see(page, '#job-range', 'Jobs 1 to 25');
  await type(page, 'Id or key', 'late');
  await see(page, '#job-rows tr:only-child', /^waitingidle late/);
  await step('cancel the late job');
  await see(page, '#job-rows tr:only-child', /^cancelledidle late/);
  await page.getByText('More filters').click();
  await finds(page, { 'Id or key': 'order-4711' }, old);
  await finds(page, { 'Id or key': argument.toUpperCase() }, old);
  await finds(page, { 'Id or key': argument.slice(0, 8) }, new RegExp(`^donepack ${argument.slice(0, 8)}.*order-4711`));
  await finds(page, { Tenant: 'initech' }, old);
  await finds(page, { Tag: 'order=4711', Since: '1h' }, old);
  await finds(page, { Group: 'dock 1', Until: '2999-01-31 09:00' }, old);
  await finds(page, { 'Error contains': 'SUCH address' }, /^failedmail welcome-7 acmebounced(?!.*mail)/);

  await page.evaluate(() => (location.hash += '&tenant=initech%20'));
  await see(page, '#job-range', 'No jobs found');
  await page.getByLabel('State', { exact: true }).selectOption('done');
  await page.waitForURL(/state=done/);
  assert.deepEqual(filtersOf(page), { state: 'done', tenant: 'initech ' });
  await press(page, 'Clear filters');
  await see(page, '#job-range', 'Jobs 1 to 25');

  await type(page, 'Until', 'PT1H30M');
  await see(page, '#job-range', 'No jobs found');
  await type(page, 'Until', '');
  await see(page, '#job-range', 'Jobs 1 to 25');
  await type(page, 'Until', '1h');
  await see(page, '#job-range', 'No jobs found');
  await type(page, 'Until', '2030-02-30');
  await see(page, '#filter-problem', 'is no time');
  await page.locator('#bulk').waitFor({ state: 'hidden' });
  await type(page, 'Until', '');
  await type(page, 'Tag', 'order');
  await see(page, '#filter-problem', 'like order=4711');
  await type(page, 'Tag', 'order=4711');
  await page.getByLabel('State', { exact: true }).selectOption('done');
  await page.locator('#job-service').selectOption('pack');
  await page.reload();
  await see(page, '#job-rows', old);
  assert.deepEqual(filtersOf(page), { state: 'done', service: 'pack', tag: 'order=4711' });
  assert.equal(await page.getByLabel('Tag', { exact: true }).inputValue(), 'order=4711');
  assert.equal(await page.locator('#job-loss').textContent(), '');
  await fitsBothWidths(page, 'search', '#filters');
  await follow(page, 'pack order-4711');
  await see(page, '#job-result', 'packed');
  await follow(page, '← Back to the search');
  await see(page, '#job-rows', old);

  await follow(page, 'trimmed');
  await type(page, 'Id or key', 'order-1');
  await see(page, '#job-range', 'No jobs found');
  await see(page, '#job-loss', /may be incomplete.*may be missing.*unibus room upgrade trimmed/);
  await fitsBothWidths(page, 'loss', '#filters');
}

/** @param {Page} page */
async function guestSeesWhy(page) {
  await see(page, '#paused', /Alice paused webhook.*You may not resume webhook.*manage:webhook/);
  await see(page, '#bulk', /^\s*31 failed jobs\s*You lack the right to change 31 jobs/);
  await fitsBothWidths(page, 'guest');
  await press(page, 'Pause a service');
  await page.locator('#dialog select').selectOption('mail');
  await see(page, '#dialog', 'You may not pause mail');
  assert.equal(await page.getByRole('button', { name: 'Pause the service' }).isDisabled(), true);
  await press(page, 'Close');
  await follow(page, 'mail welcome-7');
  await see(page, '#job-lack', /Only its submitter.*manage:mail/);
  assert.equal(await page.locator('#job-actions button').count(), 0);
}

/**
 * @param {Page} page
 * @param {(url: string) => Promise<Page>} open
 */
async function controls(page, open) {
  await see(page, '#failure-rows', /30 failed.*webhook http-503.*3 retrying/);
  await page.locator('#chart .bars').waitFor();
  await fitsBothWidths(page, 'queue');
  await fitsBothWidths(page, 'failures', '#filters');
  await follow(page, '3 retrying of webhook with http-503');
  await see(page, '#bulk', '3 retrying jobs of webhook');
  await press(page, 'Pause a service');
  await see(page, '#dialog', PLACE);
  await press(page, 'Pause the service');
  await see(page, '#paused', 'Alice paused webhook');
  await guestSeesWhy(await open(argument));

  await press(page, 'Run all retrying jobs now');
  await see(page, '#dialog', /Run 3 retrying jobs of webhook.*now\?/);
  await fitsBothWidths(page, 'confirm');
  await press(page, 'Run 3 jobs now');
  await see(page, '#counts', '3 waiting0 delayed0 done');
  await fitsBothWidths(page, 'paused');
  await press(page, 'Resume webhook');
  await see(page, '#counts', '3 done');
  await press(page, 'Clear filters');
  await press(page, '1 delayed');
  await press(page, 'Run nightly now');
  await see(page, '#counts', '0 delayed4 done');

  await press(page, '31 failed');
  await page.locator('#job-rows tr').filter({ hasText: 'IOException' }).getByRole('link').first().click();
  await see(page, '#job-errors', 'errorDetails');
}

/** @param {Page} page */
async function undoFailsAndGoesOn(page) {
  await follow(page, 'order order-7');
  await see(page, '#wait-reason', 'shipped');
  await see(page, '#job-facts', /Attempts1 of 1.*Tenant acme.*Tags order=7/);
  await press(page, 'Cancel order-7');
  await press(page, 'Cancel the job');
  await see(page, '#job-title', 'undo failed');
  await see(page, '#story', /charge.*Alice cancelled the job.*Undo of charge.*warehouse-closed.*Failed/);
  await fitsBothWidths(page, 'undo-failed', '#job-back');
  await follow(page, '← All jobs');
  await page.getByLabel('State', { exact: true }).selectOption('undo failed');
  await see(page, '#job-rows tr:only-child', /^undo failedorder order-7/);
  await step('mend the undo');
  await press(page, 'Retry all jobs');
  await see(page, '#dialog', 'Retry 1 job with a failed undo?');
  await press(page, 'Retry 1 job');
  await press(page, 'Clear filters');
  await follow(page, 'order order-7');
  await see(page, '#story', /Alice cancelled the job.*Undo of charge.*Undo of reserve.*Cancelled by Alice/);
  await see(page, '#job-undo', 'Its steps are undone');
  await fitsBothWidths(page, 'undone', '#job-story');
  await follow(page, '← All jobs');
}

/** @param {Page} page */
async function childrenOutlastTheirParent(page) {
  const child = (/** @type {string} */ name) => page.locator('#story [data-kind=child]').filter({ hasText: name });
  await follow(page, '1 failed of row with unreadable');
  await see(page, '#bulk', 'only the retry of its root job');
  assert.deepEqual(await page.locator('#bulk button').allTextContents(), ['Forget all…']);
  await press(page, 'Clear filters');
  await follow(page, 'import prices');
  await see(page, '#job-children', 'running slow');
  await see(page, '#job-facts', 'Attempts1 of 5');
  await press(page, 'Cancel prices');
  await press(page, 'Cancel the job');
  await see(page, '#story', /Child slow cancelling.*Cancelled by Alice/);
  await see(page, '#job-children', 'cancelling slow');
  assert.equal(await child('slow').locator('time').count(), 0);
  await fitsBothWidths(page, 'cancelling', '#job-back');
  const released = Date.now();
  await step('let the child stop');
  await see(page, '#story', 'Child slow cancelled');
  assert.ok(Date.parse(await child('slow').locator('time').getAttribute('datetime')) >= released);
  assert.equal(await child('torn').locator('time').count(), 1);
  await follow(page, 'torn');
  await see(page, '#job-errors', 'The row has no price.');
  await see(page, '#job-content', 'torn');
}

/** @param {Page} page */
async function conversationIsListedBeforeItsAgentRuns(page) {
  await page.goto(page.url().replace(/job=\w+/, 'view=agents&service=support&group=first'));
  await type(page, 'Message support', 'Where is my parcel?');
  await page.locator('#agent-send').click();
  await see(page, '#turns', 'Where is my parcel?');
  await follow(page, 'Agents');
  await see(page, '#conversations li:only-child', /support first.*waits for the agent/);
}

/** @param {Page} page */
async function timelines(page) {
  await undoFailsAndGoesOn(page);
  await childrenOutlastTheirParent(page);
  await conversationIsListedBeforeItsAgentRuns(page);
}

await withBrowser(async (open) => ({ failures, search, controls, timelines })[scenario](await open(link), open));
