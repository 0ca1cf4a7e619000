// Makes each call of a user's callback a step, so that no replay repeats it.
import { CallError } from '../../errors.js';
import { ignore } from '../../waiting.js';
import type { CallScope } from '../scope.js';

/** `onAbort` ends a run, and so is never replayed. */
const CALLBACK = /^(experimental_)?on(?!Abort$)[A-Z]/;

type Callback = (event: unknown) => unknown;

/** The callbacks of one run of the AI SDK's loop. Their steps are independent, so a deployment may add or remove one. */
export class DurableCallbacks {
  readonly #scope: CallScope;
  readonly #signal: AbortSignal;
  readonly #uses = new Map<string, number>();
  readonly #wrappers = new WeakSet<object>();

  constructor(scope: CallScope, signal: AbortSignal) {
    this.#scope = scope;
    this.#signal = signal;
  }

  /** Copies settings or a tool. The AI SDK ignores the errors of all callbacks but those of a tool. */
  wrap<T extends object>(owner: T, { ignoresErrors }: { ignoresErrors: boolean }): T {
    const wrappers = Object.entries(owner).flatMap(([name, callback]) => {
      if (typeof callback !== 'function' || !CALLBACK.test(name) || this.#wrappers.has(callback)) return [];
      const call = async (event: unknown) => void (await callback.call(owner, event));
      const wrapper = (event: unknown) => this.#once(name, event, ignoresErrors ? () => call(event).catch(ignore) : call);
      this.#wrappers.add(wrapper);
      return [[name, wrapper]];
    });
    return { ...owner, ...Object.fromEntries(wrappers) };
  }

  async #once(name: string, event: unknown, call: Callback): Promise<void> {
    const { job, journal } = this.#scope.context;
    if (journal.hasEnded) {
      // After any other end of a run, the next one gets the event.
      if (job.signal.reason instanceof CallError && job.signal.reason.code === 'cancelled') await call(event);
      return;
    }
    // The events of a failure must not stand in for those of a later attempt.
    const failure = this.#scope.models.hasFailed || this.#signal.aborted ? job.attempt : 0;
    const stem = this.#scope.stemOf(name, JSON.stringify([failure, ...subjectOf(event)]));
    const use = (this.#uses.get(stem) ?? 0) + 1;
    this.#uses.set(stem, use);
    await job.step(`${stem} ${use}`, () => this.#scope.run(() => call(event)), { independent: true });
  }
}

/** Tells apart the events whose order can change in a replay, such as those of tools side by side. */
function subjectOf(event: unknown): unknown[] {
  const { chunk = Object(event), toolCall = chunk } = Object(event);
  return [chunk.type, toolCall.toolCallId];
}
