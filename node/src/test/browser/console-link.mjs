// The browser's side of MonitorCommandsIT.
import assert from 'node:assert/strict';
import { withBrowser } from './browser.mjs';

const [link] = process.argv.slice(2);
const see = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();

await withBrowser(async (open) => {
  const page = await open(link);
  await see(page, 'node-1');
  assert.doesNotMatch(page.url(), /token/);
  await page.reload();
  await see(page, 'node-1');
  await see(await open(link), 'Access refused');
});
