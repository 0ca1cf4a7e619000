// The browser's side of ChatPageIT.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { step, withBrowser } from './browser.mjs';

const [link, markup, name] = process.argv.slice(2);
const origin = new URL(link).origin;
const see = (page, selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();
const press = (page, label) => page.getByRole('button', { name: label, exact: true }).click();

async function type(page, text) {
  await page.locator('#draft').fill(text);
  await page.keyboard.press('Enter');
}

async function linkWorksOnceAndReloadsWork(page, open) {
  await see(page, '.message', 'm119');
  assert.doesNotMatch(page.url(), /token/);
  const thief = await open(link);
  await see(thief, '#outage', 'This link has been used');
  await thief.close();
  await page.reload();
  await see(page, '.message', 'm119');
  assert.deepEqual(await page.context().cookies(), []);
}

async function scrollingBackShowsOlderMessages(page) {
  const texts = page.locator('.message .text');
  assert.equal(await texts.count(), 50);
  for (const oldest of [/^m20$/, /^m0$/]) {
    await page.locator('#scroller').evaluate((scroller) => scroller.scrollTo(0, 0));
    await see(page, '.message .text', oldest);
  }
  assert.deepEqual(
    await texts.allTextContents(),
    Array.from({ length: 120 }, (_, i) => `m${i}`),
  );
}

async function markupStaysText(page) {
  await step('say markup');
  await see(page, '.message', markup);
  await type(page, `mine ${markup}`);
  await see(page, '.message:not(.outgoing)', /mine .*stored/);
  assert.deepEqual((await page.locator('.message .text').allTextContents()).slice(120), [markup, `mine ${markup}`]);
  await step('add Eve');
  await see(page, '.notice', `${name} joined`);
  await see(page, '#members', name);
  await see(page, '#services', markup);
  await press(page, 'Call echo of Bob');
  await type(page, markup);
  await see(page, '.call.running .answer', markup);
  await step('finish the answer');
  await see(page, '.call.done .answer', `${markup} and the rest`);
  assert.equal(await page.locator('body :is(script, b, img:not(.brand img))').count(), 0);
}

async function inputStaysWithThePrivateService(page) {
  await see(page, '#readers', 'Private: only Bob reads this call to echo');
  await type(page, 'a secret');
  await see(page, '.call.done .answer', 'a secret and the rest');
  await page.keyboard.press('Enter');
  await page.keyboard.type('half a secret');
  await page.keyboard.press('Escape');
  assert.equal(await page.locator('#draft').inputValue(), 'half a secret');
  await press(page, 'Back to the room');
  await see(page, '#readers', 'All 3 members of team can read this');
  assert.equal(await page.locator('#draft').inputValue(), '');
  await press(page, 'Call echo of Bob');
  assert.equal(await page.locator('#draft').inputValue(), 'half a secret');
  assert.equal(await page.locator('.call').count(), 2);
}

async function keysOfAnInputMethodSendNothing(page) {
  const browser = await page.context().newCDPSession(page);
  const compose = (text) => browser.send('Input.imeSetComposition', { text, selectionStart: text.length, selectionEnd: text.length });
  const handled = (key) => browser.send('Input.dispatchKeyEvent', { type: 'rawKeyDown', key, windowsVirtualKeyCode: 229 });
  await page.locator('#draft').fill('');
  await compose('きょう');
  await handled('Enter');
  await page.keyboard.insertText('今日');
  await compose('は');
  await page.keyboard.insertText('は');
  await handled('Enter'); // Safari reports the key after the composition
  await handled('Escape');
  await page.keyboard.insertText('休み');
  await page.keyboard.press('Enter');
  await see(page, '.call.done .answer', '今日は休み and the rest');
}

async function ownerInvitesAndRemoves(page) {
  await step('make Alice an admin with the handle taken');
  await press(page, 'Invite');
  await page.keyboard.type('Carol');
  await page.keyboard.press('Enter');
  assert.match(await page.getByLabel('The command to join').inputValue(), /^unibus join \S{40,}$/);
  assert.equal(await page.locator('dialog .banner').count(), 0, 'a newcomer can use it');
  await page.keyboard.press('Escape');
  await press(page, 'Invite');
  await page.keyboard.type('taken');
  await page.keyboard.press('Enter');
  await see(page, 'dialog .banner', /only for those who are users of the bus already.*a user is called taken/);
  await page.keyboard.press('Escape');
  const fingerprint = await page.locator('#fingerprint').textContent();
  await press(page, `Remove ${name}`);
  await page.locator('dialog .danger').click();
  await see(page, '.notice', `Alice removed ${name}`);
  await page.locator('#fingerprint').filter({ hasNotText: fingerprint }).waitFor();
}

async function otherOriginGetsNothing(page) {
  const server = createServer((_, response) => response.setHeader('Content-Type', 'text/html').end('<p>another origin'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const other = await page.context().newPage();
    await other.goto(`http://127.0.0.1:${server.address().port}/`);
    const key = await page.evaluate(() => localStorage.getItem('unibus-chat-key'));
    const got = await other.evaluate(
      async ([chat, leaked]) => {
        const attempts = await Promise.allSettled([
          fetch(`${chat}/`),
          fetch(`${chat}/main.js`, { mode: 'no-cors' }),
          fetch(`${chat}/api/feed`, { mode: 'no-cors', credentials: 'include' }),
          fetch(`${chat}/api/feed`, { headers: { Authorization: `Bearer ${leaked}` } }),
        ]);
        const frame = Object.assign(document.createElement('iframe'), { src: chat });
        await new Promise((loaded) => document.body.appendChild(frame).addEventListener('load', loaded));
        return [localStorage.length, ...attempts.map((attempt) => attempt.status)];
      },
      [origin, key],
    );
    assert.deepEqual(got, [0, 'rejected', 'rejected', 'rejected', 'rejected']);
    assert.equal(await other.frames()[1].locator('#app').count(), 0);
    assert.equal((await fetch(`${origin}/api/feed`)).status, 401);
    await other.close();
  } finally {
    server.close().closeAllConnections();
  }
}

async function fifthFeedDisplacesTheOldest(page) {
  const headers = { Authorization: `Bearer ${await page.evaluate(() => localStorage.getItem('unibus-chat-key'))}` };
  const feeds = await Promise.all([1, 2, 3, 4].map(() => fetch(`${origin}/api/feed`, { headers })));
  await see(page, '#outage', 'too many tabs');
  await Promise.all(feeds.map((feed) => feed.body.cancel()));
}

await withBrowser(async (open) => {
  const page = await open(link);
  await linkWorksOnceAndReloadsWork(page, open);
  await scrollingBackShowsOlderMessages(page);
  await markupStaysText(page);
  await inputStaysWithThePrivateService(page);
  await keysOfAnInputMethodSendNothing(page);
  await ownerInvitesAndRemoves(page);
  await otherOriginGetsNothing(page);
  await fifthFeedDisplacesTheOldest(page);

  await step('make Bob an owner in the store');
  await page.reload();
  await see(page, '#alarm h2', 'This room is forged');
  assert.match(await page.title(), /team is forged/);
  assert.equal(await page.locator('#composer').isVisible(), false);

  await step('end the command');
  await see(page, '#outage', 'This page has lost unibus');
});
