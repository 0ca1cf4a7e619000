// The browser's side of WatchingIT.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

const [redirect] = process.argv.slice(2);
const see = (page, selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();

await withBrowser(async (open) => {
  const page = await open(redirect);
  await see(page, '#verdict h1', 'Healthy');
  await see(page, '#source', 'Live from node1');
  assert.doesNotMatch(page.url(), /token/);

  await step('kill node1');
  await see(page, '#verdict', 'Node node1 does not answer');
  await see(page, '#verdict h1', 'Degraded');
  await see(page, '#source', /Live from node[23]/);
  await page.screenshot({ path: 'degraded.png', fullPage: true });

  await step('kill node2');
  await see(page, '#verdict h1', 'No quorum');
  await see(page, '#verdict', 'no node can tell who is an admin');
  await page.screenshot({ path: 'no-quorum.png', fullPage: true });

  await step('start both');
  await see(page, '#verdict h1', 'Healthy');
});
