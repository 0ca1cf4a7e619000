// The interfaces that have no library, for features.mjs. Each opens a queue, and takes the requests and filters of gateway/PROTOCOL.md.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { sideBySide } from './commands.mjs';

const CONNECTIONS = 16;

/** Starts a command that serves until it is closed, and returns the address that it prints. */
async function serve(...words) {
  const child = spawn('unibus', words, { stdio: ['ignore', 'pipe', 'inherit'] });
  const exit = once(child, 'exit');
  for await (const line of createInterface({ input: child.stdout })) {
    const [url] = /http:\S+/.exec(line) ?? [];
    if (url) return { url: new URL(url), close: () => child.kill() && exit };
  }
  assert.fail(`unibus ${words[0]} has ended`);
}

/** @param {object | null} [body] null makes an empty POST */
async function send(url, secret, body) {
  const headers = { Authorization: `Bearer ${secret}`, 'Content-Type': 'application/json' };
  const response = await fetch(url, { headers, method: body === undefined ? 'GET' : 'POST', body: body && JSON.stringify(body) });
  if (!response.ok) assert.fail(`${url}: ${await response.text()}`);
  return response;
}

async function mapSome(items, action) {
  const results = [];
  const entries = items.entries();
  await sideBySide(CONNECTIONS, async () => {
    for (const [index, item] of entries) results[index] = await action(item);
  });
  return results;
}

export async function HTTP(queue) {
  const file = `${process.env.UNIBUS_PROFILE}.token`;
  const { url, close } = await serve('gateway', '--http', '127.0.0.1:0', '--token-file', file);
  const token = (await readFile(file, 'utf8')).trim();
  const ask = async (path, body) => (await send(new URL(`/rooms/${queue}/${path}`, url), token, body)).json();
  return {
    close,
    submitAll: async (jobs) => (await ask('job-batches', { jobs })).jobs.map((job) => job.id),
    results: (ids) => mapSome(ids, async (id) => (await ask(`jobs/${id}/result`)).text),
    runNow: (id) => ask(`jobs/${id}/run-now`, null),
    show: (id) => ask(`jobs/${id}`),
    stats: () => ask('job-stats'),
    async count({ tags, tenant }, limit) {
      const filter = { ...(tags && { tag: `order=${tags.order}` }), ...(tenant && { tenant }), limit: Math.min(limit, 1000) };
      let count = 0;
      for (let after = {}; after && count < limit; ) {
        const { jobs, next } = await ask(`job-search?${new URLSearchParams({ ...filter, ...after })}`);
        count += jobs.length;
        after = next && { after: next };
      }
      return count;
    },
  };
}

export function commands(queue) {
  async function job(command, words, input = '') {
    const child = spawn('unibus', ['job', command, queue, ...words], { stdio: ['pipe', 'pipe', 'inherit'] });
    child.stdin.end(input);
    const [output, [status]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
    assert.equal(status, 0, `job ${command} has failed`);
    return output;
  }
  return {
    /** All lines get the options of the last. */
    async submitAll(jobs) {
      const { service, tenant, group } = jobs.at(-1);
      const options = [...(tenant ? ['--tenant', tenant] : []), ...(group ? ['--group', group, '--debounce', '1h'] : [])];
      return (await job('submit', [service, '--lines', ...options], jobs.map((one) => `${one.text}\n`).join(''))).trim().split('\n');
    },
    /** Reads one result, since each takes a process. */
    results: async (ids, index) => Object.assign([], { [index]: await job('result', [ids[index]]) }),
    runNow: (id) => job('retry', [id]),
    show: async (id) => JSON.parse(await job('show', [id, '--json'])),
    stats: async () => JSON.parse(await job('stats', ['--json'])),
    metrics: () => job('stats', ['--prometheus']),
    async count({ tags, tenant }, limit) {
      const filter = tags ? ['--tag', `order=${tags.order}`] : tenant ? ['--tenant', tenant] : ['--since', '1h'];
      return JSON.parse(await job('list', [...filter, '--limit', String(limit), '--json'])).length;
    },
  };
}

/** Makes the requests of the page, without a browser. */
export async function page(room) {
  const { url, close } = await serve('chat', '--no-browser');
  const { key } = await (await send(new URL('/api/login', url), new URLSearchParams(url.hash.slice(1)).get('token'), null)).json();
  const lines = createInterface({ input: Readable.fromWeb((await send(new URL('/api/feed', url), key)).body) });
  const waiting = [];
  lines.on('error', () => {}); // its end breaks the feed
  const [first] = await once(lines, 'line');
  lines.on('line', (line) => {
    const answer = JSON.parse(line || '{}');
    waiting[answer.id]?.(answer);
  });
  async function ask(method, params) {
    const id = waiting.length;
    const answer = new Promise((resolve) => waiting.push(resolve));
    await send(new URL(`/api/feed?${JSON.parse(first).feed}`, url), key, { id, method, params: { room, ...params } });
    const { result, error } = await answer;
    return result ?? assert.fail(`${method}: ${error.message}`);
  }
  await ask('queue.health'); // waits once for the workers to announce themselves
  return {
    close,
    ask,
    submitAll: (jobs) => mapSome(jobs, async (job) => (await ask('jobs.submit', job)).id),
    results: (ids) => mapSome(ids, async (id) => (await ask('jobs.wait', { id })).text),
    show: async (id) => ({ ...(await ask('jobs.get', { id })), ...(await ask('queue.story', { id })) }),
    stats: () => ask('jobs.stats'),
    count: async (filter) => (await ask('queue.search', { ...filter, folds_children: !filter.tags && !filter.tenant })).jobs.length,
  };
}
