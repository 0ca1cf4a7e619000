import { CallError } from './errors.js';
import { Fifo } from './fifo.js';

const LONGEST_TIMER_MS = 2 ** 31 - 1;
const EXPIRED = 'The time-out has passed while the call waited behind earlier ones: add workers, or give a longer timeoutMs';

export interface WaitingCall {
  /** The room and the service. */
  readonly target: string;
  readonly bytes: number;
  /** The time for the whole call, or 0 for no limit. */
  readonly timeoutMs: number;
  /** Gets the rest of its time-out if it was held. */
  start(remainingMs?: number): void;
  fail(error: CallError): void;
}

interface Share {
  calls: number;
  bytes: number;
  readonly held: Fifo<WaitingCall>;
}

/**
 * Holds the calls with `wait` that the gateway has no space for, in order and until their deadlines.
 * A service gets no more space than it leaves free, so its burst does not hold up calls to other services.
 */
export class WaitingShares {
  readonly #shares = new Map<string, Share>();
  readonly #blocked = new Set<Share>();
  readonly #timers = new Map<WaitingCall, { timer: NodeJS.Timeout; deadline: number }>();
  readonly #maxCalls: number;
  #freeCalls: number;
  #freeBytes: number;

  constructor(maxCalls: number, maxBytes: number) {
    this.#maxCalls = maxCalls;
    this.#freeCalls = maxCalls;
    this.#freeBytes = maxBytes;
  }

  /** Starts or holds a call, and returns the function to call once at its end. */
  add(call: WaitingCall): () => void {
    const share = this.#shares.get(call.target) ?? { calls: 0, bytes: 0, held: new Fifo<WaitingCall>() };
    this.#shares.set(call.target, share);
    if (!share.held.first && this.#takeSpace(share, call)) {
      call.start();
    } else {
      share.held.add(call);
      this.#blocked.add(share);
      if (call.timeoutMs > 0) this.#startTimer(call, performance.now() + call.timeoutMs);
    }
    return () => this.#remove(share, call);
  }

  #remove(share: Share, call: WaitingCall): void {
    if (share.held.delete(call)) this.#stopTimer(call);
    else this.#count(share, -1, -call.bytes);
    for (const each of this.#blocked) this.#admit(each);
    if (share.calls === 0 && !share.held.first) this.#shares.delete(call.target);
  }

  #admit(share: Share): void {
    for (let call = share.held.first; call; call = share.held.first) {
      if (!this.#takeSpace(share, call)) return;
      share.held.delete(call);
      call.start(this.#stopTimer(call));
    }
    this.#blocked.delete(share);
  }

  #takeSpace(share: Share, { bytes }: WaitingCall): boolean {
    const isAlone = this.#freeCalls === this.#maxCalls; // one line may be larger than the whole space
    const fits = isAlone || (share.calls < this.#freeCalls && share.bytes + bytes <= this.#freeBytes);
    if (fits) this.#count(share, 1, bytes);
    return fits;
  }

  #count(share: Share, calls: number, bytes: number): void {
    share.calls += calls;
    share.bytes += bytes;
    this.#freeCalls -= calls;
    this.#freeBytes -= bytes;
  }

  #startTimer(call: WaitingCall, deadline: number): void {
    const delayMs = remaining(deadline);
    const timer =
      delayMs > LONGEST_TIMER_MS
        ? setTimeout(() => this.#startTimer(call, deadline), LONGEST_TIMER_MS)
        : setTimeout(() => call.fail(new CallError('busy', EXPIRED, { ran: 'no' })), delayMs);
    this.#timers.set(call, { timer, deadline });
  }

  /** Returns the time that was left. */
  #stopTimer(call: WaitingCall): number | undefined {
    const entry = this.#timers.get(call);
    this.#timers.delete(call);
    clearTimeout(entry?.timer);
    return entry && remaining(entry.deadline);
  }
}

/** Never returns 0, which would mean no limit. */
function remaining(deadline: number): number {
  return Math.max(1, Math.ceil(deadline - performance.now()));
}
