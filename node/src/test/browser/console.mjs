// The browser's side of ConsoleBrowserIT. Arguments: the link to the console, and the URL of its node, which has 25 rooms and alice connected.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { step, withBrowser } from './browser.mjs';

const [link, node] = process.argv.slice(2);
const { origin } = new URL(link);
const MARKUP = '<img src=x onerror=alert(1)><b>&amp;"';

const cell = (page, name) => page.getByRole('cell', { name }).first().waitFor();
const tab = (page, name) => page.getByRole('tab', { name }).click();

async function showsVerdictAndLists(page) {
  await page.getByRole('heading', { name: 'Healthy' }).waitFor();
  await page.getByRole('img', { name: /^node-1: .*this node/ }).waitFor();
  await page.getByRole('figure', { name: 'Requests' }).waitFor();
  await page.getByText('1–20 of 25').waitFor();
  await page.getByRole('button', { name: 'Next' }).click();
  await cell(page, 'team.24');
  await page.getByRole('searchbox').fill('team.07');
  await page.getByText('1–1 of 1', { exact: true }).waitFor();
  await cell(page, 'team.07');

  await page.getByRole('tab', { name: 'Rooms' }).press('ArrowRight');
  await page.getByRole('row', { name: 'alice node-1 bus port' }).waitFor();
  await tab(page, 'Users');
  await page.getByRole('row', { name: 'alice admin active' }).waitFor();
  await tab(page, 'Audit log');
  await page.getByRole('searchbox').fill('asked'); // the newest lines may all be the store's, which are written in batches
  await page
    .getByRole('row', { name: /room created team\.\d\d alice/ })
    .first()
    .waitFor();
}

/** A node refuses markup in handles and subjects, so it is put into the answers on their way. */
async function showsMarkupAsTyped(page) {
  await page.route('**/overview/rooms?*', async (route) => {
    const answer = await (await route.fetch()).json();
    for (const room of answer.rooms) {
      room.subject = `subject ${MARKUP}`;
      room.members[0].handle = `handle ${MARKUP}`;
    }
    await route.fulfill({ json: answer });
  });
  await tab(page, 'Rooms');
  await cell(page, `subject ${MARKUP}`);
  await cell(page, `handle ${MARKUP}`);
  await page.getByRole('searchbox').fill(MARKUP);
  await page.getByText(`Nothing matches “${MARKUP}”.`).waitFor();
  assert.equal(await page.locator('main img').count(), 0);
  await page.unrouteAll({ behavior: 'wait' });
}

/** A leader calls a dead replica current for some seconds, and one that catches up not current. */
async function tellsMissingReplicasFromThoseBehind(page) {
  const replicas = [
    { name: 'dead', current: true, offline: false, lag: 0 },
    { name: 'far', current: false, offline: false, lag: 182, last_sequence: 18 },
    { name: 'near', current: false, offline: false, lag: 0, last_sequence: 200 },
  ];
  const nodes = replicas.map(({ name }) => ({ name, alive: true }));
  const cluster = { name: 'c', quorum: true, failure_tolerance: 0, nodes, buckets: [{ name: 'UNIBUS_rooms', quorum: true, replicas }] };
  await page.route('**/status', async (route) => route.fulfill({ json: { ...(await (await route.fetch()).json()), cluster } }));
  await askNow(page);
  await page.getByRole('row', { name: 'rooms missing 182 behind behind' }).waitFor();
  await page.unrouteAll({ behavior: 'wait' });
}

async function givesNothingToAnotherOrigin(open) {
  const server = createServer((_, answer) => answer.setHeader('Content-Type', 'text/html').end(`<iframe src="${origin}/"></iframe>`));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const page = await open('about:blank');
    page.removeAllListeners('console'); // the refusal of the frame is reported there
    await page.goto(`http://127.0.0.1:${server.address().port}/`);
    assert.equal(await page.frames()[1].getByRole('banner').count(), 0);
    for (const path of ['', 'status', 'peers', 'overview/rooms', 'overview/users', 'console/audit', 'console/activity']) {
      await assert.rejects(
        page.evaluate((url) => fetch(url).then((answer) => answer.text()), `${origin}/${path}`),
        /Failed to fetch/,
      );
    }
    await page.close();
  } finally {
    server.close();
  }
}

async function keepsFocusAndSelectionWhenARoomComes(page) {
  await page.getByRole('searchbox').fill('team');
  await page.getByText('team.03').evaluate((name) => {
    document.getElementById('list').focus();
    getSelection().selectAllChildren(name);
  });
  await step('create a room');
  await askNow(page);
  await page.getByText('1–20 of 26').waitFor();
  assert.deepEqual(await page.evaluate(() => [document.activeElement.id, getSelection().toString()]), ['list', 'team.03']);
}

/** The node has a budget of 500 MiB. */
async function warnsWhenNoFurtherQueueFits(page) {
  const storage = page.locator('#storage');
  await storage.getByText('Reserved for queues and own streams: 0 B of 500 MiB').waitFor();
  await storage.getByText(/^Budgets, within a disk share of \d/).waitFor();
  await storage.getByText(/^Shared histories: 0 B of \d/).waitFor();
  await storage.getByText(/^Files: 0 B of \d/).waitFor();
  assert.equal(await storage.locator('.state.warning').count(), 0);
  await step('create the last queue that fits');
  await askNow(page);
  const reserved = storage.getByText('Reserved for queues and own streams: 368 MiB of 500 MiB');
  assert.equal(await reserved.locator('progress').evaluate((bar) => bar.position), 368 / 500);
  await storage.getByText('Only 132 MiB are left, and a queue of the default size needs 368 MiB.').waitFor();
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/console-budgets.png`, fullPage: true });
}

async function showsThatAnInvitationSucceededAtItsSecondTry(page) {
  await step('invite under a name that is taken');
  await tab(page, 'Audit log');
  await page.getByRole('row', { name: /only for existing users.* done$/ }).waitFor();
  await page.getByRole('row', { name: /for the new user alice.* asked again for existing users$/ }).waitFor();
  assert.doesNotMatch(await page.locator('#list').innerText(), /handle-taken/);
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/console-audit.png`, fullPage: true });
  await tab(page, 'Rooms');
  await cell(page, 'team.03');
}

async function saysThatItLostItsNode(page) {
  await step('stop the node');
  await askNow(page);
  await page.getByRole('heading', { name: 'Lost contact with node-1' }).waitFor();
  assert.doesNotMatch(await page.locator('#verdict').innerText(), /another node/);
  await page.getByText('This list may be out of date.').waitFor();
  await cell(page, 'team.03');
}

/** Saves the wait for the next round: the page asks when it is seen again. */
function askNow(page) {
  return page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
}

await withBrowser(async (open) => {
  await (await open(node)).getByText('Run unibus console, and open the link').waitFor();
  await (await open(origin)).getByText('Start `unibus console`').first().waitFor();
  const page = await open(link);
  await page.getByRole('heading', { name: 'Healthy' }).waitFor();
  const methods = new Set();
  page.on('request', (request) => methods.add(request.method()));
  await showsVerdictAndLists(page);
  await showsMarkupAsTyped(page);
  await tellsMissingReplicasFromThoseBehind(page);
  await givesNothingToAnotherOrigin(open);
  await keepsFocusAndSelectionWhenARoomComes(page);
  await warnsWhenNoFurtherQueueFits(page);
  await showsThatAnInvitationSucceededAtItsSecondTry(page);
  await saysThatItLostItsNode(page);
  assert.deepEqual([...methods], ['GET']);
});
