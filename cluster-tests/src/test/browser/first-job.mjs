// The browser's side of BundlesIT: submits a job on the page of `unibus dev`, and approves it.
import { withBrowser } from './browser.mjs';

await withBrowser(async (open) => {
  const page = await open(process.argv[2]);
  await page.locator('#job-new').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Service').fill('refund');
  await dialog.getByLabel('Content', { exact: true }).fill('{"order": 17}');
  await dialog.getByRole('button', { name: 'Submit job' }).click();

  await page.getByRole('button', { name: 'Answer: Yes', disabled: false }).click();

  await page.locator('#job-title .pill.done').waitFor();
  await page.locator('#job-result', { hasText: '25 EUR are on their way' }).waitFor();
  await page.locator('#job-story', { hasText: 'answered Yes' }).waitFor();
});
