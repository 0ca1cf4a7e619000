// The browser's side of ChatTextIT. With SCREENSHOTS, it saves pictures in that directory.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

/** @import { Locator, Page } from 'playwright-core' */

const OUTPUT = '2*3*4 in C:\\tmp\\__init__.py\n7. seven\n3. three\n{"glob": "**a**", "path": "\\\\\\\\server"}';

/** @type {(page: Page, selector: string, text: string | RegExp) => Promise<void>} */
const see = (page, selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();
/** @type {(page: Page, name: string) => Promise<void>} */
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/** @type {(page: Page, name: string) => Promise<void>} */
async function picture(page, name) {
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/text-${name}.png` });
}

/**
 * Sends the text, and returns the row that it adds.
 * @type {(page: Page, rows: string, text: string) => Promise<Locator>}
 */
async function send(page, rows, text) {
  await page.locator('#send:enabled').waitFor();
  const row = page.locator(rows).nth(await page.locator(rows).count());
  await page.locator('#draft').fill(text);
  await page.keyboard.press('Enter');
  await row.waitFor();
  return row;
}

/** @type {(page: Page, service: string, text: string) => Promise<Locator>} */
async function call(page, service, text) {
  await press(page, `Call ${service} of Bob`);
  return (await send(page, '.call.done', text)).locator('.answer');
}

/** @param {Page} page */
async function messagesKeepEachCharacter(page) {
  const styled = '**Pay** `a*b` at https://example.org/a_b_c, not [here](https://example.org/)\n```\n1. x\n```';
  const texts = ['1500.', '250. Or 1250 with tax', '+', '#', '>', '\\\\server\\share', '- 5\n---\n~~7~~ &amp; _8_', OUTPUT, styled];
  for (const text of texts) {
    const message = await send(page, '.message:not(.outgoing)', text);
    assert.equal(await message.locator('.text').innerText(), text);
  }
  const parts = await page.locator('.message .text').last().locator('strong, code, a').allTextContents();
  assert.deepEqual(parts, ['Pay', 'a*b', 'https://example.org/a_b_c', 'https://example.org/', '\n1. x\n']);
  await picture(page, 'messages');
}

/** @param {Page} page */
async function onlyMarkdownIsFormattedAndKeepsItsNumbers(page) {
  assert.equal(await (await call(page, 'print', OUTPUT)).locator('.text').innerText(), OUTPUT);

  const answer = await call(page, 'format', '**Sum** of *all* 2*3*4 in __init__.py\n\n7. seven\n3. three\n1500.\n\n#\n\n>\n\n+');
  assert.deepEqual(await answer.locator('strong, em').allTextContents(), ['Sum', 'all']);
  assert.deepEqual(await answer.locator('p').allTextContents(), ['Sum of all 2*3*4 in __init__.py', '#', '>', '+']);
  assert.deepEqual(await answer.locator('li').allTextContents(), ['7. seven', '3. three', '1500. ']);
  const [box, number] = await Promise.all([answer.locator('.text').boundingBox(), answer.getByText('1500.').boundingBox()]);
  assert.ok(number.x >= box.x, 'a long number is not clipped');
  await picture(page, 'calls');
}

/** @param {Page} page */
async function nothingJoinsReversesOrDropsDigits(page) {
  const printed = await call(page, 'unescape', '10\\r20\\r\\n1\\b2 \u202e480');
  assert.equal(await printed.locator('.text').innerText(), '10\n20\n1[U+0008]2 [U+202E]480');

  const [paths, table] = ['\\\\server\\share and C:\\tmp\\_a', '| net |\n|-|\n| 100 | 119 |'];
  const answer = await call(page, 'format', `${paths}\n\n${table}`);
  assert.deepEqual(await answer.locator('p').allTextContents(), [paths, table]);
}

/** @param {Page} page */
async function longAnswerKeepsItsEndAndSaysSo(page) {
  const answer = await call(page, 'count', 'all');
  const lines = Array.from({ length: 2_205 }, (_, line) => `${String(line).padStart(99, '0')}\n`);
  await see(page, '.call .text', lines.at(-1).trim());
  assert.ok((await answer.locator('.text').textContent()) === lines.join('').slice(-200_000), 'the last 200,000 characters');
  await answer.getByText('Only the last 200,000 characters are shown').waitFor();
  await picture(page, 'long');
}

/** @param {Page} page */
async function invitationSaysThatItAddsNoUser(page) {
  await press(page, 'Invite');
  await see(page, 'dialog', /They can read the past: the messages and files since.*unibus room rekey team/);
  await picture(page, 'invite');
  await page.keyboard.type('Carol');
  await page.keyboard.press('Enter');
  await see(page, 'dialog .banner', /only for those who are users of the bus already.*no admin or a user is called Carol/);
  await picture(page, 'invitation');
  await page.keyboard.press('Escape');
}

/** @type {(page: Page, content: string) => Promise<void>} */
async function draftJob(page, content) {
  await page.getByRole('link', { name: 'work', exact: true }).click();
  await press(page, 'New job');
  await page.getByRole('dialog').getByLabel('Service').fill('repeat');
  await page.getByRole('dialog').getByLabel('Content', { exact: true }).fill(content);
}

/** @param {Page} page */
async function resultKeepsEachCharacter(page) {
  await draftJob(page, OUTPUT);
  await press(page, 'Submit job');
  assert.equal(await page.locator('#job-result .text').innerText(), OUTPUT);
  await picture(page, 'result');
}

/** @param {Page} page */
async function jobMayBeStoredOnlyIfItWasSent(page) {
  await draftJob(page, 'late');
  await page.route(/api\/feed\?/, (route) => (route.request().postDataJSON().method === 'jobs.submit' ? route.abort() : route.continue()));
  await press(page, 'Submit job');
  await see(page, 'dialog .problem', 'The job may be stored');
  await step('end the command');
  await see(page, '#outage', 'This page has lost unibus');
  await press(page, 'Submit job');
  await see(page, 'dialog .problem', 'The job was not sent');
  await picture(page, 'not-sent');
}

await withBrowser(async (open) => {
  const page = await open(process.argv[2]);
  await messagesKeepEachCharacter(page);
  await onlyMarkdownIsFormattedAndKeepsItsNumbers(page);
  await nothingJoinsReversesOrDropsDigits(page);
  await longAnswerKeepsItsEndAndSaysSo(page);
  await invitationSaysThatItAddsNoUser(page);
  await resultKeepsEachCharacter(page);
  await jobMayBeStoredOnlyIfItWasSent(page);
});
