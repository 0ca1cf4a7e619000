// Runs and calls the servers of DBOS and Restate.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { answerCommands, waitUntil } from './commands.mjs';

/**
 * Posts JSON, or gets it if there is no body. This takes less processor time than `fetch`.
 * @type {(url: string, body?: unknown) => Promise<any>}
 */
export async function call(url, body) {
  const options = body === undefined ? {} : { method: 'POST', headers: { 'content-type': 'application/json' } };
  const [response] = await once(request(url, options).end(JSON.stringify(body)), 'response');
  const answer = await text(response);
  if (response.statusCode >= 300) throw new Error(`${url} answers ${response.statusCode}: ${answer}`);
  return answer && JSON.parse(answer);
}

/** @type {(what: string, attempt: () => Promise<unknown>) => Promise<void>} */
export const retryUntil = (what, attempt) =>
  waitUntil(what, () =>
    attempt().then(
      () => true,
      () => false,
    ),
  );

/**
 * Runs a server until the input ends.
 * @param {string[]} command
 * @param {import('node:child_process').SpawnOptions} options
 * @param {() => Promise<unknown>} checkReady
 * @returns {Promise<never>}
 */
export async function runServer([program, ...words], options, checkReady) {
  const server = spawn(program, words, { ...options, stdio: ['ignore', 2, 2] });
  const stop = () => server.kill('SIGINT');
  server.on('exit', (status) => process.exit(status ?? 1));
  process.on('exit', stop).on('SIGTERM', stop);
  await retryUntil(`${program} is ready`, checkReady);
  return answerCommands({}, () => stop() && once(server, 'exit'));
}
