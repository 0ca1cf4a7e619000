// Asks the node again and again, while the page is seen.

import { credentials } from './link.js';

const LIMIT_SECONDS = 12;

export const NO_QUORUM = 'quorum-unconfirmed';

/** @typedef {{status: number, code?: string, detail: string}} Failure the status is 0 if nothing answered */

/**
 * @template T
 * @param {string} path
 * @param {AbortSignal} cancelled
 * @returns {Promise<{answer: T} | {failure: Failure}>}
 */
async function get(path, cancelled) {
  try {
    const signal = AbortSignal.any([cancelled, AbortSignal.timeout(LIMIT_SECONDS * 1000)]);
    const response = await fetch(path, { signal, headers: await credentials() });
    if (response.ok) {
      return { answer: await response.json() };
    }
    const { code, detail = `The answer has the status ${response.status}.` } = await response.json().catch(() => ({}));
    return { failure: { status: response.status, code, detail } };
  } catch {
    return { failure: { status: 0, detail: 'The node does not answer.' } };
  }
}

/**
 * Starts to ask, one request at a time.
 *
 * @template T
 * @param {{seconds: number, path: () => string, answered: (answer: T) => void, failed: (failure: Failure) => void}} question
 * @returns {() => void} asks anew at once, and drops the answer that is on its way
 */
export function poll({ seconds, path, answered, failed }) {
  let current = new AbortController();
  let timer = 0;
  async function ask() {
    current.abort();
    clearTimeout(timer);
    if (document.hidden) {
      return;
    }
    current = new AbortController();
    const { signal } = current;
    const result = await get(path(), signal);
    if (signal.aborted) {
      return;
    }
    timer = setTimeout(ask, seconds * 1000);
    if ('answer' in result) {
      answered(result.answer);
    } else {
      failed(result.failure);
    }
  }
  document.addEventListener('visibilitychange', ask);
  ask();
  return ask;
}
