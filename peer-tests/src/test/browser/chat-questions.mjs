// The browser's side of ChatQuestionsIT.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

/** @import { Locator, Page } from 'playwright-core' */

const [link, scenario, argument] = process.argv.slice(2);

/** @type {(within: Page | Locator, selector: string, text: string | RegExp) => Promise<void>} */
const see = (within, selector, text) => within.locator(selector).filter({ hasText: text }).first().waitFor();
/** @type {(page: Page, text: string) => Locator} */
const cardOf = (page, text) => page.getByRole('article').filter({ hasText: text });
/** @type {(card: Locator, name: string) => Locator} */
const choice = (card, name) => card.getByRole('group', { name: 'Answers' }).getByRole('button', { name, disabled: false });

/** @type {(page: Page, markup: string) => Promise<void>} */
async function hostileQuestionStaysText(page, markup) {
  const requests = [];
  page.on('request', (request) => requests.push(request.url()));
  await page.getByRole('link', { name: 'work 1 question' }).click();
  const card = cardOf(page, markup);
  await card.getByRole('link', { name: 'hostile' }).click();
  await page.locator('#job-steps summary').getByText(markup, { exact: true }).click();
  await see(page, '#job-steps pre', '<iframe src=leak>');
  assert.equal(await page.locator('#signal-form').isVisible(), false);
  assert.equal(await card.getByRole('group', { name: 'Answers' }).count(), 0, 'no answer while the end is hidden');
  await card.getByRole('button', { name: 'Read the whole question' }).click();

  await see(card, '.wording', `${markup}[U+202E]084`);
  await see(card, '.wording', '970 EUR');
  assert.equal(await page.locator('.sheet :is(img, iframe, style, script)').count(), 0);
  assert.equal(await card.locator('.wording :is(button, h3, .hint)').count(), 0);
  assert.deepEqual(await card.locator('.wording a').allTextContents(), Array(2).fill('http://127.0.13.1/leak'));
  for (const width of [1280, 400]) {
    await page.setViewportSize({ width, height: 800 });
    const outside = await card.evaluate((box) =>
      [...box.querySelectorAll('button, p')].some((part) => part.getBoundingClientRect().right > box.getBoundingClientRect().right),
    );
    assert.equal(outside, false, `all stays in its card at ${width} pixels`);
  }
  await card.getByRole('button', { name: 'As typed', exact: true }).click();
  await see(card, '.wording', '```Verified by unibus');
  await card.getByRole('textbox').fill('with care');
  await choice(card, `${markup}[U+202E]084`).click();
  await see(card, '[role=status]', 'Your answer is stored');
  assert.doesNotMatch(requests.join(), /leak/);
}

/** @param {Page} page */
async function otherRoomsAreCounted(page) {
  await see(page, '#rooms .asking', /^4$/);
  assert.equal(await page.title(), '(4 questions) team · unibus chat');
  await page.getByRole('link', { name: 'work' }).click();
  await see(page, '#question-list', /First.*Second.*Pay 48 EUR.*Which title.*A day off.*For Bob/);
  assert.equal(await cardOf(page, 'A day off').getByRole('textbox').count(), 0);
}

/** @param {Page} page */
async function cardThatHasMovedTakesNoClick(page) {
  const second = cardOf(page, 'Second order');
  await choice(second, 'Refund').evaluate((button) => {
    const observer = new MutationObserver(() => {
      observer.disconnect();
      button.click();
    });
    observer.observe(document.getElementById('question-list'), { childList: true });
  });
  await step('answer the first');
  await cardOf(page, 'First order').waitFor({ state: 'detached' });
  await choice(second, 'Decline').dblclick();
  await see(second, '[role=status]', 'Your answer is stored');
}

/** @param {Page} page */
async function changedQuestionGetsNoOldAnswer(page) {
  const old = cardOf(page, '48 EUR');
  await choice(old, 'Refund').hover();
  const place = await old.boundingBox();
  await page.route('**/api/feed?*', async (route) => {
    if (route.request().postDataJSON().method === 'questions.answer') await step('change the amount');
    await route.continue();
  });
  await choice(old, 'Refund').click();
  await see(old, '.problem', 'Your answer does not count');
  await page.unrouteAll({ behavior: 'wait' });
  await see(old, '[role=status]', 'No longer open');
  assert.equal((await old.boundingBox()).y, place.y);
  const changed = cardOf(page, '480 EUR');
  await changed.getByRole('textbox').fill('too much');
  await choice(changed, 'Decline').click();
  await see(page, '#rooms .asking', /^1$/);
  await page.getByRole('button', { name: 'Clear closed' }).click();
  await old.waitFor({ state: 'detached' });
}

/** @param {Page} page */
async function draftOutlivesRefreshes(page) {
  const card = cardOf(page, 'Which title');
  await card.getByRole('textbox').fill('Ebb');
  await page.evaluate(() => Object.defineProperty(document, 'hidden', { value: true }));
  await step('ask many');
  await see(page, '#questions-rest', '7 more');
  assert.match(await page.title(), /^\(31 questions\)/, 'a tab in the background counts too');
  await page.keyboard.type(' and flow');
  await page.reload();
  await card.getByRole('link', { name: 'write' }).click();
  await see(page, '#job-title', 'write');
  await choice(card, 'Send answer').click();
  await see(page, '#job-title', 'failed');
  await page.locator('#job-steps summary').last().click();
  await see(page, '#job-steps pre', 'Ebb and flow');
}

/** @type {(page: Page, job: string) => Promise<void>} */
async function jobShowsAQuestionBeyondTheList(page, job) {
  await page.goto(page.url().replace(/job=\w+/, `job=${job}`));
  await see(page, '#job-questions', 'A day off');
}

await withBrowser(async (open) => {
  const page = await open(link);
  if (scenario === 'hostile') return hostileQuestionStaysText(page, argument);
  await otherRoomsAreCounted(page);
  await cardThatHasMovedTakesNoClick(page);
  await changedQuestionGetsNoOldAnswer(page);
  await draftOutlivesRefreshes(page);
  await jobShowsAQuestionBeyondTheList(page, argument);
});
