// The browser's side of ChatContentIT.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { step, withBrowser } from './browser.mjs';

/** @import { Locator, Page } from 'playwright-core' */

const [link, pngInBase64] = process.argv.slice(2);
const origin = new URL(link).origin;
const png = Buffer.from(pngInBase64, 'base64');
const bystander = createServer((_, response) => response.end()).unref();
await once(bystander.listen(0, '127.0.0.1'), 'listening');
const outside = `http://127.0.0.1:${bystander.address().port}`;
/** @type {string[]} the scripts that ran, and the requests that left the page's origin */
const breaches = [];
bystander.on('request', (request) => breaches.push(request.url));

/** @type {(page: Page, selector: string, text: string | RegExp) => Promise<void>} */
const see = (page, selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();
/** @type {(within: Page | Locator, label: string) => Promise<void>} */
const press = (within, label) => within.getByRole('button', { name: label, exact: true }).click();

/** @type {(page: Page, text: string) => Promise<void>} */
async function type(page, text) {
  await page.locator('#send:enabled').waitFor();
  await page.locator('#draft').fill(text);
  await page.keyboard.press('Enter');
}

/**
 * Lets Bob repeat the text as a message of the type text/markdown, and returns that.
 * @type {(page: Page, text: string) => Promise<Locator>}
 */
async function say(page, text) {
  const messages = page.locator('.message', { has: page.locator('.name', { hasText: 'Bob' }) });
  const message = messages.nth(await messages.count());
  await type(page, text);
  await message.waitFor();
  const own = page.locator('.message:not(.outgoing)', { has: page.locator('.tag') }).last();
  assert.equal(await own.locator('.text').textContent(), text);
  assert.equal(await own.locator('.text :not(div, p, span, strong, code, a[href^="http"])').count(), 0);
  return message;
}

/** @type {(page: Page, within: string, name: string) => Promise<Buffer>} */
async function download(page, within, name) {
  const [saved] = await Promise.all([page.waitForEvent('download'), press(page.locator(within), `Download ${name}`)]);
  assert.equal(saved.suggestedFilename(), name);
  return readFile(await saved.path());
}

/** @type {(page: Page, how: 'drop' | 'paste', name: string, content: Buffer) => Promise<void>} */
function hand(page, how, name, content) {
  return page.locator('#draft').evaluate(
    (draft, [kind, fileName, bytes]) => {
      const data = new DataTransfer();
      data.items.add(new File([new Uint8Array(bytes)], fileName));
      const options = { bubbles: true, cancelable: true, dataTransfer: data, clipboardData: data };
      draft.dispatchEvent(kind === 'drop' ? new DragEvent(kind, options) : new ClipboardEvent(kind, options));
    },
    [how, name, [...content]],
  );
}

/** @param {Page} page */
async function onlyRasterMessagesAreShown(page) {
  await page.getByAltText('picture.png').waitFor();
  assert.match(String(await download(page, '#timeline', 'content.svg')), /^<svg/);
  assert.match(String(await download(page, '#timeline', 'content.html')), /^<script/);
}

/** @param {Page} page */
async function markdownIsFormatted(page) {
  const text = '# Plan\n- **a** <i>\n- [x] b\n\n| n |\n|--:|\n| `1` |\n\n```py\nif a < b: pass\n```';
  const message = await say(page, text);
  const parts = await message.locator('h3, li, li strong, td.right code, pre').allTextContents();
  assert.deepEqual(parts, ['Plan', 'a <i>', 'a', '☑ b', '1', 'if a < b: pass']);
  await message.getByRole('button', { name: 'Copy the code' }).press('Enter');
  await see(page, '.code', 'Copied');
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), 'if a < b: pass');
  await message.getByRole('button', { name: 'As typed' }).press('Enter');
  assert.equal(await message.locator('.text').textContent(), text);
}

/** @param {Page} page */
async function hostileMarkdownStaysHarmless(page) {
  const inert = [
    '<script>alert(1)</script>',
    '<svg onload=alert(1)>',
    '<!-- hidden -->',
    '[a](javascript:alert(1))',
    '[a](<\tJaVa\tScript:alert(1)>)',
    '[a](&#106;avascript:alert(1))',
    '<javascript:alert(1)>',
    '[a](data:text/html,x)',
    '![a](data:image/svg+xml,x)',
    '[a](/api/feed)',
    `[a](${outside.replace('http:', '')})`,
    '[a][script]',
    '[script]: javascript:alert(1)',
  ];
  const first = await say(page, inert.join('\n\n'));
  assert.deepEqual(await first.locator('.text p').allTextContents(), inert);
  assert.equal(await first.locator('.text :not(div, p)').count(), 0);

  const loading = [
    `![leak](${outside}/picture)`,
    `[mail](mailto:a@example.org '" onfocus="alert(1)')`,
    `| ![][far] |\n|-|\n\n[far]: ${outside}/cell`,
    `<img src=${outside}/img > <link rel=prefetch href=${outside}/link > <iframe src=${outside}/frame >`,
    '```"><img src=x onerror=alert(1)>\n```',
  ];
  const second = await say(page, loading.join('\n\n'));
  const leak = second.getByRole('link', { name: 'Picture: leak' });
  assert.deepEqual(await leak.evaluate((a) => [a.href, a.rel]), [`${outside}/picture`, 'noopener noreferrer']);
  await second.getByRole('link', { name: 'mail' }).focus();
  assert.equal(await second.locator('img, link, iframe, [src], [onfocus]').count(), 0);

  for (const bomb of [
    `${'> '.repeat(3000)}x`,
    `${'|a'.repeat(900)}\n${'|-'.repeat(900)}${'\nx'.repeat(99)}`,
    `${'*'.repeat(200)}x${'*'.repeat(200)}`,
  ]) {
    assert.equal(await (await say(page, bomb)).locator('.source').textContent(), bomb);
  }
}

/** @param {Page} page */
async function streamedAnswerIsFormatted(page) {
  await press(page, 'Call draw of Bob');
  await type(page, 'a plan');
  await see(page, '.call.running pre', /^gr$/);
  await page.locator('.call strong').selectText();
  await step('finish the answer');
  await see(page, '.call.done pre', /^größe$/);
  await page.locator('.call img').waitFor();
  assert.equal(await page.evaluate(() => String(getSelection())), 'Here');
  assert.deepEqual(await download(page, '.call', 'picture.png'), png);
  await hand(page, 'drop', 'private.png', png);
  await see(page, '#refusal', 'The file was not sent');
  await press(page, 'Back to the room');
}

/**
 * Waits until the timeline has stopped moving, so that no click misses its button.
 * @param {Page} page
 * @param {string} lastName
 */
async function uploadsEnded(page, lastName) {
  await see(page, '#timeline .attachment', lastName);
  await page.locator('#uploads li').first().waitFor({ state: 'detached' });
}

/** @param {Page} page */
async function filesAreSentAndSaved(page) {
  for (const how of ['drop', 'paste']) {
    await hand(page, how, `${how}.png`, png);
    await page.getByAltText(`${how}.png`).waitFor();
  }
  const svg = Buffer.from(`<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"><image href="${outside}/svg"/></svg>`);
  await Promise.all([page.waitForResponse(/api\/download/), hand(page, 'drop', 'false.png', svg)]);
  await hand(page, 'drop', `<img src=${outside}/name onerror=alert(1)>.svg`, svg);
  await hand(page, 'drop', '../a\u202egnp.html', svg);
  await see(page, '.attachment', 'onerror=alert(1)>.svg');
  await uploadsEnded(page, '_._a_gnp.html');
  assert.deepEqual(await download(page, '#timeline', '_._a_gnp.html'), svg);

  const files = [
    { name: 'Größe 1+1.bin', mimeType: 'application/octet-stream', buffer: Buffer.alloc(9 << 20, 'unibus!') },
    { name: 'empty.txt', mimeType: 'text/plain', buffer: Buffer.alloc(0) },
  ];
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press(page, 'Send a file')]);
  await chooser.setFiles(files);
  await uploadsEnded(page, 'empty.txt');
  for (const { name, buffer } of files) assert.ok(buffer.equals(await download(page, '#timeline', name)), name);
  assert.equal(await page.locator('.message img').count(), 3);

  await press(page, 'Delete empty.txt');
  await press(page, 'Delete');
  await press(page.locator('#timeline'), 'Download empty.txt');
  await see(page, '.attachment .problem', /^Room team has no file empty\.txt; it may have expired or been deleted/);
}

/** @param {Page} page */
async function uploadsFailVisiblyAndCanBeCancelled(page) {
  await hand(page, 'drop', 'x'.repeat(256), png);
  await see(page, '#uploads', /has failed.*255 bytes/);
  await page.route(/api\/upload/, () => {});
  await Promise.all([page.waitForRequest(/api\/upload/), hand(page, 'drop', 'held.png', png)]);
  await page.getByRole('progressbar', { name: 'Upload of held.png' }).waitFor();
  await Promise.all([
    page.waitForEvent('requestfailed', (request) => request.url().includes('held')),
    press(page, 'Cancel the upload of held.png'),
  ]);
  await page.unrouteAll();
  assert.equal((await fetch(`${origin}/api/upload`, { method: 'POST' })).status, 401);
  const [saved] = await Promise.all([page.waitForEvent('download'), press(page.locator('#files'), 'Download drop.png')]);
  assert.equal((await fetch(saved.url())).status, 404, 'the link works once');
  await step('check the files');
}

/** @param {Page} page */
async function queueShowsTheNewestJobsFirst(page) {
  const rows = page.locator('#job-rows tr');
  await page.getByRole('link', { name: 'work', exact: true }).click();
  await see(page, '#counts', /^1 failed0 running30 waiting0 delayed1,001 done0 cancelled$/);
  await see(page, '#job-rows tr:first-child', /^failedscan bad.*<b>torn<\/b>/);
  await page.getByRole('img', { name: '1 failed, 0 cancelled, 999 done' }).waitFor();
  await page.getByText('1 schedule').click();
  await see(page, '#schedules', /leap day.*0 0 29 2 \*/);
  assert.equal(await rows.count(), 25);
  await press(page, 'Next');
  await see(page, '#job-range', 'Jobs 26 to 50');
  await page.getByLabel('Id or key').fill('first');
  await see(page, '#job-rows tr:only-child', /^donescan first/);

  await page.getByLabel('Id or key').fill('w3');
  await page.getByLabel('Service', { exact: true }).selectOption('idle');
  await press(page, 'Cancel w3');
  await press(page, 'Cancel the job');
  await press(page, '1 cancelled');
  await see(page, '#job-rows tr:only-child', /^cancelledidle w3/);
  await press(page, 'Clear filters');
}

/** @param {Page} page */
async function failedJobIsInspectedAndRetried(page) {
  await page.getByRole('link', { name: 'scan bad' }).press('Enter');
  await see(page, '#job-title:focus', 'scan bad failed');
  await see(page, '#job-errors', /Attempt 2.*<b>torn<\/b>.*Attempt 1/);
  await see(page, '#story', 'fetch');
  await see(page, '#job-content pre', '<b>torn</b>');
  await page.getByRole('button', { name: 'Retry bad' }).press('Enter');
  await see(page, '#job-progress', 'page 7');
  await step('finish the job');
  assert.equal((await download(page, '#job-result', 'content.bin')).length, 1 << 20);

  await page.getByRole('link', { name: 'Messages' }).click();
  await press(page, 'Submit scan of Alice');
  await see(page, '#readers', 'members of work can read this job for scan');
  await type(page, 'plain');
  await page.locator('.call.done').waitFor();
  await page.getByRole('link', { name: 'Open the job' }).click();
  await see(page, '#job-result strong', 'read');
}

await withBrowser(async (open) => {
  const page = await open('about:blank', { permissions: ['clipboard-read', 'clipboard-write'] });
  page.on('dialog', (dialog) => breaches.push(dialog.type()) && dialog.dismiss());
  page.context().on('request', (request) => new URL(request.url()).origin === origin || breaches.push(request.url()));
  await page.goto(link);
  await onlyRasterMessagesAreShown(page);
  await markdownIsFormatted(page);
  await hostileMarkdownStaysHarmless(page);
  await streamedAnswerIsFormatted(page);
  await filesAreSentAndSaved(page);
  await uploadsFailVisiblyAndCanBeCancelled(page);
  await queueShowsTheNewestJobsFirst(page);
  await failedJobIsInspectedAndRetried(page);
});
assert.deepEqual(breaches, []);
