// The browser's side of WatchingIT.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

const [redirect, linkOnHost] = process.argv.slice(2);
const see = (page, selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();

/** Saves a picture for a desktop and one for a phone, on which nothing may stick out. */
async function pictures(page, name) {
  for (const width of [360, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    const fits = await page.locator('html, .replicas').evaluateAll((boxes) => boxes.every((box) => box.scrollWidth <= box.clientWidth));
    assert.ok(fits, `${name} fits ${width} px`);
    await page.screenshot({ path: `${name}-${width}.png`, fullPage: true });
  }
}

await withBrowser(async (open) => {
  const page = await open(redirect);
  await see(page, '#verdict h1', 'Healthy');
  await see(page, '#source', 'Live from node1');
  assert.doesNotMatch(page.url(), /token/);

  await step('kill node1');
  await see(page, '#verdict', 'Node node1 does not answer');
  await see(page, '#verdict h1', 'Degraded');
  await see(page, '#source', /Live from node[23]/);
  await see(page, '#verdict .tolerance', '0 nodes may fail');
  await see(page, '#storage tr', /^rooms.*missing/);
  await pictures(page, 'degraded');
  const onHost = await open(linkOnHost);
  await see(onHost, '#verdict h1', 'Degraded');

  await step('kill node2');
  await see(page, '#verdict h1', 'No quorum');
  await see(page, '#verdict', 'no node can tell who is an admin');
  await page.locator('#details.stale').waitFor();
  await pictures(page, 'no-quorum');
  await see(onHost, '#verdict h1', 'No quorum');
  await see(onHost, '#source', 'Live from node3');
  await see(onHost, '#storage tr', /^rooms.*no quorum/);
  assert.doesNotMatch(await onHost.locator('#nodes').textContent(), /leader/);
  await pictures(onHost, 'no-quorum-on-host');

  await step('start both');
  await see(page, '#verdict h1', 'Healthy');
  await see(onHost, '#verdict h1', 'Healthy');
});
