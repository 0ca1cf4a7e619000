// Reads the errors of models by their shape, since no client of a model is imported.
import { PermanentError, RetryAfterError } from '../errors.js';
import { causesOf } from '../failures.js';
import { remnants } from '../run/errorwriter.js';

const LOST_CONNECTION = /^(E(CONN|TIMEDOUT|PIPE|AI_AGAIN|NOTFOUND|\w+UNREACH)|UND_ERR_(SOCKET|\w+_TIMEOUT)|APIConnection|TimeoutError)/;
/** Comes with 429, although the request alone exceeds the tokens of a minute. */
const ABOVE_RATE = /Request too large/;
const NO_FILES = /(image|vision|multimodal).{0,60}support|support.{0,60}(image|vision|multimodal)|UnsupportedFunctionality/i;
const LONG_CONTEXT = /context[ _](length|window|size|limit)|(context|prompt|input) is too long|input token count.*exceeds/i;

export function unsupported(what: string, advice: string): PermanentError {
  return new PermanentError('agent-unsupported', `An agent does not support ${what}: ${advice}`);
}

/** Returns the retry that a transient error calls for. It has none of a provider's text, which may hold secrets. */
export function retryAfter(error: unknown): RetryAfterError | undefined {
  for (const cause of causesOf(error)) {
    if (cause instanceof PermanentError || isOutOfCredit(cause) || ABOVE_RATE.test(Object(cause).message)) return undefined;
    if (cause instanceof RetryAfterError) return cause;
    const status = statusOf(cause);
    if (status === 408 || status === 429 || status >= 500) {
      return new RetryAfterError('model-busy', `The model has answered with the status ${status}`, requestedDelayMs(cause));
    }
    if (status >= 400) return undefined;
    if (isLostConnection(cause)) return new RetryAfterError('model-unreachable', 'The connection to the model has failed', 0);
  }
  return undefined;
}

export function isContextTooLong(error: unknown): boolean {
  const whole = [...causesOf(error)].filter((cause) => !remnants.has(Object(cause))); // a replayed error lacks parts of its objects
  return whole.some((cause) => statusOf(cause) === 413 || [LONG_CONTEXT, ABOVE_RATE].some((words) => words.test(wordsOf(cause))));
}

/** Returns whether the same request might pass without its images and documents. */
export function mayRefuseFiles(error: unknown): boolean {
  const refuses = (cause: unknown) => [400, 415, 422].includes(statusOf(cause)) || NO_FILES.test(wordsOf(cause));
  return isContextTooLong(error) || [...causesOf(error)].some(refuses);
}

function wordsOf(error: unknown): string {
  const { name, code, message } = Object(error);
  return `${name} ${code} ${message}`;
}

function isOutOfCredit(error: unknown): boolean {
  const { code, data } = Object(error);
  return (code ?? data?.error?.code) === 'insufficient_quota';
}

function statusOf(error: unknown): number {
  const { statusCode, status } = Object(error);
  return Number(statusCode ?? status);
}

function isLostConnection(error: unknown): boolean {
  const fields = Object(error);
  return fields.isRetryable === true || [fields.code, fields.name, fields.constructor?.name].some((word) => LOST_CONNECTION.test(word));
}

function requestedDelayMs(error: unknown): number {
  const { responseHeaders, headers = responseHeaders } = Object(error);
  const delayMs = 1000 * Number(headers?.get?.('retry-after') ?? headers?.['retry-after']);
  return Number.isFinite(delayMs) ? delayMs : 0;
}
