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
  await page.locator('#story summary').getByText(markup, { exact: true }).click();
  await see(page, '#story pre', '<iframe src=leak>');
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
  await card.getByRole('textbox').fill('with\u200bcare');
  await see(card, '.caution', 'with[U+200B]care');
  await card.getByRole('textbox').fill('with care');
  await choice(card, `${markup}[U+202E]084`).click();
  await see(card, '[role=status]', 'Your answer is stored');
  await see(page, '#story [data-outcome=accepted]', `Alice answered ${markup}[U+202E]084`);
  await see(page, '#story .wording', 'and 4,800 more');
  assert.doesNotMatch(requests.join(), /leak/);
}

const VISIBLE = [
  ...'*_`~\\/|#>-+[]()<&!:."aZ4é€אبあ',
  ...['**', '```', '**480 EUR**', '`ls -l`', '\n```sh\n', '\n```\n', '\n| a | b |\n', '\n|-|\n', '\n7. ', '&amp;', '<!-- x -->', '<b>'],
  ...['[pay](https://a.example/x "title")', '[x]: ', 'https://a.example/', 'https://\u0430.example', 'http://a.example@b.example/', '/../'],
  ...['rm -rf /srv/*/cache/*', 'eur=4*100*2', 'C:\\tmp\\..\\data', ' ', ' ', ' ', '  ', '\t', '\n', '\n\n'],
];
const INVISIBLE = [
  0x0, 0x8, 0xb, 0xd, 0x1b, 0x7f, 0x85, 0xa0, 0xad, 0x34f, 0x61c, 0x115f, 0x17b4, 0x180e, 0x2003, 0x200b, 0x200c, 0x200d, 0x200f, 0x2028,
  0x2029, 0x202e, 0x202f, 0x2060, 0x2066, 0x2069, 0x2800, 0x3000, 0x3164, 0xe000, 0xfe0f, 0xfeff, 0xffa0, 0xfffc, 0xe0041, 0xe0100,
].map((code) => String.fromCodePoint(code));

/** @type {(seed: number, count: number) => string[]} */
function generatedTexts(seed, count) {
  let state = seed;
  const below = (/** @type {number} */ bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
  const part = () => (below(8) === 0 ? INVISIBLE[below(INVISIBLE.length)] : VISIBLE[below(VISIBLE.length)]);
  return Array.from({ length: count }, () => Array.from({ length: 1 + below(25) }, part).join(''));
}

/**
 * Runs in the page. Draws each text as a question and as a choice, formatted and as typed, and returns what the browser shows.
 * @param {string[]} texts
 */
async function drawCards(texts) {
  const { QuestionCard } = await import('./question-card.js');
  const { Reply } = await import('./questions.js');
  const read = (/** @type {HTMLElement} */ box) => {
    const unmarked = box.cloneNode(true);
    for (const sign of unmarked.querySelectorAll('.spaces, .tab, .newline')) sign.replaceWith('·');
    const links = [...box.querySelectorAll('a')].map((link) => [link.textContent, link.href]);
    // biome-ignore lint/performance/useDomNodeTextContent: only what the browser draws counts
    return { shown: box.innerText, unmarked: unmarked.textContent, links, isCut: box.scrollWidth > box.clientWidth + 1 };
  };
  return texts.map((text) => {
    const question = { id: '', job: '', service: '', name: '', text, choices: [text], may_answer: true, asked_at: 0 };
    const { element } = new QuestionCard({ info: {}, questions: {} }, new Reply(question));
    const readAll = () => [...element.querySelectorAll('.text, .choices button')].map(read);
    element.querySelector('.link').click();
    document.getElementById('job-questions').append(element);
    const formatted = readAll();
    element.querySelector('[aria-pressed]').click();
    const typed = readAll();
    element.remove();
    return [...formatted, ...typed];
  });
}

/** @param {Page} page */
async function everyCharacterIsShown(page) {
  const seed = Number(process.env.TEXT_SEED ?? 1);
  const texts = [...VISIBLE, ...INVISIBLE.map((each) => `a${each}b`), ...generatedTexts(seed, Number(process.env.TEXT_COUNT ?? 150))];
  const labelOf = (/** @type {string} */ each) => `[U+${each.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}]`;
  for (const [index, views] of (await page.evaluate(drawCards, texts)).entries()) {
    const expected = [...texts[index]].map((each) => (INVISIBLE.includes(each) ? labelOf(each) : each)).join('');
    assert.equal(views.length, 4);
    for (const view of views) {
      const context = JSON.stringify({ seed, expected, view });
      assert.equal(view.shown, expected, context);
      assert.doesNotMatch(view.unmarked, /^ | $|[\t\n]| [ /\\]|[/\\] /, context);
      assert.equal(view.isCut, false, context);
      for (const [label, target] of view.links) assert.ok([label, `${label}/`].includes(target) && !new URL(target).username, context);
    }
  }
}

/** @param {Page} page */
async function otherRoomsAreCounted(page) {
  await see(page, '#rooms .asking', /^4$/);
  assert.equal(await page.title(), '(4 questions) team · unibus chat');
  await page.getByRole('link', { name: 'work' }).click();
  await see(page, '#question-list', /First.*Second.*Pay \*\*48 EUR\*\*.*Which title.*A day off.*For Bob/);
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
  await see(page, '#story', 'Alice answered Ebb and flow to title');
}

/** @type {(page: Page, job: string) => Promise<void>} */
async function jobShowsAQuestionBeyondTheList(page, job) {
  await page.goto(page.url().replace(/job=\w+/, `job=${job}`));
  await see(page, '#job-questions', 'A day off');
}

/** @param {Page} page */
async function ownerHasAQuestionAskedAgain(page) {
  await page.getByRole('button', { name: 'Ask again…' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Ask again' }).click();
  await see(page, '#story', /Question leave replaced.*Question leave open/);
}

await withBrowser(async (open) => {
  const page = await open(link);
  if (scenario === 'hostile') {
    await hostileQuestionStaysText(page, argument);
    return everyCharacterIsShown(page);
  }
  await otherRoomsAreCounted(page);
  await cardThatHasMovedTakesNoClick(page);
  await changedQuestionGetsNoOldAnswer(page);
  await draftOutlivesRefreshes(page);
  await jobShowsAQuestionBeyondTheList(page, argument);
  await ownerHasAQuestionAskedAgain(page);
});
