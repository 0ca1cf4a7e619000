// The browser's side of ChatFailoverIT.
import assert from 'node:assert/strict';
import { step, withBrowser } from './browser.mjs';

const ROUNDS = 40;
const KILL_AT = 15;
const RECOVERY_MILLIS = 90_000;

const texts = (page) => page.locator('.message .text').allTextContents();

await withBrowser(async (open) => {
  const pages = { Alice: await open(process.argv[2]), Bob: await open(process.argv[3]) };
  for (const page of Object.values(pages)) {
    await page.locator('#send:enabled').waitFor();
    await page.evaluate(() => {
      const outage = document.getElementById('outage');
      new MutationObserver(() => {
        window.outages = `${window.outages ?? ''} ${outage.textContent}`;
      }).observe(outage, { childList: true });
    });
  }

  let killed;
  for (let round = 0; round < ROUNDS; round++) {
    if (round === KILL_AT) killed = step('kill their node');
    if (round === 2 * KILL_AT) await killed;
    for (const [name, page] of Object.entries(pages)) {
      await page.locator('#draft').fill(`${name} ${round}`);
      await page.keyboard.press('Enter');
    }
  }

  for (const page of Object.values(pages)) {
    for (const name of Object.keys(pages)) {
      const last = page.locator('.message:not(.outgoing)', { hasText: `${name} ${ROUNDS - 1}` });
      await last.waitFor({ timeout: RECOVERY_MILLIS });
      const said = (await texts(page)).filter((text) => text.startsWith(name));
      assert.deepEqual(
        said,
        Array.from({ length: ROUNDS }, (_, round) => `${name} ${round}`),
      );
    }
    assert.equal(await page.locator('.message .state', { hasText: 'stored' }).count(), ROUNDS);
    assert.deepEqual(await page.locator('.notice.warning').allTextContents(), []);
    await page.locator('#connection.up').waitFor();
    assert.match(await page.evaluate(() => window.outages ?? ''), /connection to the bus is lost/);
  }
  assert.deepEqual(await texts(pages.Alice), await texts(pages.Bob));
  console.log('both see the same');
});
