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

/** The gateway is not there: `gateway-missing`, `gateway-lost`, `gateway-incompatible` or `closed`. */
export class GatewayError extends UnibusError {
  override name = 'GatewayError';
}
