// The browser's side of ChatAlarmsIT.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

const [link, word] = process.argv.slice(2);
const see = (page, selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();

await withBrowser(async (open) => {
  const page = await open(link);
  await see(page, '.message', 'Hello');
  await step('add Eve');
  await see(page, '#members', 'Eve');

  await step('turn the store back');
  await page.reload();
  await see(page, '#alarm h2', `This room is ${word}`);
  await page.screenshot({ path: `${word}.png` });
  assert.match(await page.title(), new RegExp(`team is ${word}`));
  assert.equal(await page.locator('#composer').isVisible(), false);
});
