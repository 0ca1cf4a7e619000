// openai, psql, git and Chromium each begin something. Then the node of all ports is killed, and each must finish on its connection.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import OpenAI from 'openai';
import { step, withBrowser } from './browser.mjs';
import { directory, Program, portOf, unibus } from './programs.mjs';
import { FILE, GIT, startDatabase, WebServer } from './servers.mjs';

/** @typedef {Promise<() => Promise<void>>} Begun resolves, once the client is under way, to the function that finishes its work */

export async function tryFailover() {
  const web = new WebServer();
  const [webPort, database] = await Promise.all([web.start(), startDatabase()]);
  const ports = [
    unibus('alice', 'port connect team web'),
    unibus('alice', 'port connect team web --balance --token-file token'),
    unibus('alice', 'port connect team db'),
    unibus('bob', `port expose team web http://127.0.0.1:${webPort} --allow Alice`),
    unibus('bob', `port expose team db 127.0.0.1:${database.port}`),
  ];
  const [site, model, db] = await Promise.all(ports.slice(0, 3).map(portOf));
  await withBrowser(async (open) => {
    const finishers = await Promise.all([
      beginChat(model, web),
      beginTransaction(db, database),
      beginClone(site, web),
      open(`http://127.0.0.1:${site}/`).then(beginEchoes),
    ]);
    await step('kill their node');
    await Promise.all(ports.map((port) => port.prints(/lost the connection to the bus/)));
    web.isStreaming = false;
    await Promise.all(finishers.map((finish) => finish()));
  });
  console.log('no connection broke');
}

/**
 * @param {string} port
 * @param {WebServer} web
 * @returns {Begun}
 */
async function beginChat(port, web) {
  const options = { baseURL: `http://127.0.0.1:${port}/v1`, apiKey: 'key', maxRetries: 0 };
  await assert.rejects(new OpenAI(options).models.list(), OpenAI.AuthenticationError);
  const defaultHeaders = { 'Unibus-Token': readFileSync(`${directory}/token`, 'utf8').trim() };
  const { completions } = new OpenAI({ ...options, defaultHeaders }).chat;
  const stream = await completions.create({ model: 'counting', messages: [], stream: true });
  const silent = await completions.create({ model: 'silent', messages: [], stream: true });
  return async () => {
    const tokens = await Array.fromAsync(stream, (chunk) => Number(chunk.choices[0].delta.content));
    assert.deepEqual(tokens, [...Array(web.tokens).keys()]);
    const refusal = await completions.create({ model: 'limited', messages: [] }).catch((error) => error);
    assert.ok(refusal instanceof OpenAI.RateLimitError, refusal);
    assert.deepEqual([refusal.code, refusal.message, refusal.headers.get('retry-after')], ['quota', '429 no quota for Bearer key', '7']);
    assert.equal(await Promise.race([web.aborted.promise, 'open']), 'open');
    silent.controller.abort();
    await web.aborted.promise;
    assert.deepEqual(web.models, ['counting', 'silent', 'limited']);
  };
}

/**
 * @param {string} port
 * @param {{psql: string, password: string}} database
 * @returns {Begun}
 */
async function beginTransaction(port, database) {
  const psql = new Program([database.psql, '-XAt', '-vON_ERROR_STOP=1', '-h127.0.0.1', `-p${port}`, '-Upostgres'], {
    env: { PGPASSWORD: database.password },
  });
  psql.child.stdin.write('BEGIN; CREATE TABLE numbers (n int); INSERT INTO numbers VALUES (40);\n');
  await psql.prints(/INSERT 0 1/);
  return async () => {
    psql.child.stdin.end('INSERT INTO numbers VALUES (2); COMMIT; SELECT sum(n) FROM numbers;\n');
    assert.match(await psql.succeeds(), /COMMIT\n42\n$/);
  };
}

/**
 * @param {string} port
 * @param {WebServer} web
 * @returns {Begun}
 */
async function beginClone(port, web) {
  const git = new Program(['git', 'clone', `http://127.0.0.1:${port}/repo`, 'clone'], GIT);
  await Promise.race([web.packBegun.promise, git.succeeds()]);
  return async () => {
    await git.succeeds();
    assert.ok(readFileSync(`${directory}/clone/file`).equals(FILE));
  };
}

/**
 * @param {import('playwright-core').Page} page
 * @returns {Begun}
 */
async function beginEchoes(page) {
  await page.waitForFunction('echoes.length > 10');
  return async () => {
    await page.waitForFunction(`echoes.length > ${await page.evaluate('echoes.length')} + 50`);
    const echoes = await page.evaluate('echoes');
    assert.deepEqual(echoes, [...echoes.keys()]);
    assert.ok(await page.evaluate('socket.readyState === WebSocket.OPEN'));
  };
}
