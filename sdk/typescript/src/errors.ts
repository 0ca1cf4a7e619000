/** An error of unibus. Decide by {@link code}; the message is for people. */
export class UnibusError extends Error {
  override name = 'UnibusError';
  /** The code of unibus, such as `room-not-found` or `unreachable`. */
  readonly code: string;
  /** The HTTP status, if a node has refused. */
  declare readonly status?: number;
  /** Says after a failed submission whether the queue may have the job all the same. A job with a `key` is then safe to submit again. */
  declare readonly mayBeStored?: boolean;

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

const CODE = /^[A-Za-z0-9][\w./-]{0,63}$/;
/** As codes, these messages would mislead a caller. */
const OWN_WORDS = ['abandoned', 'cancelled', 'deadline', 'expired', 'removed'];

/** Takes a first text that is no code as a part of the message. Refusing it would turn a permanent failure into a retry. */
function partsOf(given: unknown[]): [code: string, message: string, options: ErrorOptions & { ran?: CallError['ran'] }] {
  const isOptions = (each: unknown) => typeof each === 'object' && !(each instanceof Error);
  const [code = '', message] = given.filter((each) => !isOptions(each)).map((each) => String(Object(each).message ?? each ?? ''));
  const options = Object(given.find(isOptions));
  if (CODE.test(code) && (message !== undefined || !OWN_WORDS.includes(code))) return [code, message ?? code, options];
  return ['failed', [code, message].filter(Boolean).join(': ') || 'The handler has failed', options];
}

/** The failure of a call or job. A handler throws one to give its caller a code and a message. */
export class CallError extends UnibusError {
  override name = 'CallError';
  /** Says whether the handler ran. */
  readonly ran: 'yes' | 'no' | 'unknown';

  /** The code is `failed`, unless the message is a single word. */
  constructor(message?: string, options?: ErrorOptions);
  constructor(code: string, message: string, options?: ErrorOptions & { ran?: CallError['ran'] });
  constructor(...given: unknown[]) {
    const [code, message, options] = partsOf(given);
    super(code, message, options);
    this.ran = options.ran ?? 'yes';
  }
}

/** A handler throws it to fail its job for good, whatever attempts are left. All members can read its code and its message. */
export class PermanentError extends CallError {
  override name = 'PermanentError';
}

/** A handler throws it to end its attempt. If the job has another, that begins after `delayMs` instead of the backoff. */
export class RetryAfterError extends CallError {
  override name = 'RetryAfterError';
  readonly delayMs: number;

  constructor(delayMs: number, options?: ErrorOptions);
  constructor(message: string, delayMs: number, options?: ErrorOptions);
  constructor(code: string, message: string, delayMs: number, options?: ErrorOptions);
  constructor(...given: unknown[]) {
    const place = given.map((each) => typeof each).lastIndexOf('number');
    super(...partsOf(given.filter((_, index) => index !== place)));
    const delayMs = Number(given[place]);
    if (!Number.isFinite(delayMs)) throw new RangeError(`The delay must be a number of milliseconds, not ${given[place] ?? given[2]}`);
    this.delayMs = Math.ceil(Math.max(delayMs, 0));
  }
}

/** Ends a handler whose job sleeps or waits. Let it pass: the job sleeps whatever the handler does after it. */
export class JobSleep extends Error {
  override name = 'JobSleep';
}

/**
 * The gateway is not there: `gateway-missing`, `gateway-lost`, `gateway-incompatible`, `closed`, or `outcome-unknown` at a restart.
 * A shared gateway with another identity than the expected one gives `identity-mismatch`.
 */
export class GatewayError extends UnibusError {
  override name = 'GatewayError';
}
