/** An error of unibus. Decide by {@link code}; the message is for people. */
export class UnibusError extends Error {
  override name = 'UnibusError';
  /** The code of unibus, such as `room-not-found` or `unreachable`. */
  readonly code: string;
  /** The HTTP status, if a node has refused. */
  declare readonly status?: number;

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** The failure of a call or job. A handler throws one to give its caller a code and a message. */
export class CallError extends UnibusError {
  override name = 'CallError';
  /** Says whether the handler ran. */
  readonly ran: 'yes' | 'no' | 'unknown';

  constructor(code: string, message: string, options?: ErrorOptions & { ran?: CallError['ran'] }) {
    super(code, message, options);
    this.ran = options?.ran ?? 'yes';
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

  constructor(code: string, message: string, delayMs: number, options?: ErrorOptions) {
    super(code, message, options);
    if (!Number.isFinite(delayMs)) throw new RangeError(`The delay must be a number of milliseconds, not ${delayMs}`);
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
