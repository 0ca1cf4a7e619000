// Connects a job to the place where its turn is kept, without a public member on either.
import { setTimeout as sleep } from 'node:timers/promises';
import type { ToolCallInfo, TurnNotes } from '../conversations.js';
import { PermanentError, UnibusError } from '../errors.js';
import type { QuestionStore } from '../flows.js';
import type { Gateway } from '../gateway.js';
import type { StepRun } from '../run/run.js';
import type { Fields } from '../wire.js';

export const MAX_MESSAGES_BYTES = 8 << 20;
/** The step whose value, if there is one, is the job's result as JSON. */
export const STRUCTURED_STEP = 'structured answer of the turn';

/** The refusals that each further attempt would get too. */
const PERMANENT = /^(conversations?-|turn-superseded$|too-large$|right-missing$|not-allowed$|queue-(not-upgraded|full)$)/;
const STATES: readonly (ToolCallInfo['state'] | undefined)[] = [undefined, 'begun', 'asking', 'approved', 'failed', 'done'];

export type TurnRequest = {
  input: string;
  format: string;
  keepMs: number;
  recallBytes: number;
  keepBeginning: boolean;
  dropOldest: boolean;
};
export type TurnNote = { said?: TurnNotes['said'][number]; call?: Omit<ToolCallInfo, 'after'>; recallBytes?: number };

export interface TurnStart {
  group?: string | undefined;
  /** What earlier runs of this job have noted. */
  turn: TurnNotes;
  /** The text of a JSON array. */
  history: string;
  /** The turns after those of the history, which it lacks. */
  untold: TurnNotes[];
}

/** The queue, or a fake of it, as one turn needs it. */
export interface TurnHost {
  readonly questions: QuestionStore;
  begin(request: TurnRequest): Promise<TurnStart>;
  /** Works also after the job was cancelled. */
  note(note: TurnNote): Promise<unknown>;
  finish(messages: string | undefined): Promise<unknown>;
  pause(durationMs: number): Promise<void>;
  currentRun(): StepRun;
}

/** Has the host of each job. */
export const turnHosts = new WeakMap<object, TurnHost>();
/** Has the handlers that `agent` has made. */
export const agentHandlers = new WeakSet<object>();

export class GatewayTurnHost implements TurnHost {
  readonly questions: QuestionStore;
  readonly #gateway: Gateway;
  readonly #job: { room: string; id: string };
  readonly #run: StepRun;

  constructor(gateway: Gateway, job: { room: string; id: string }, run: StepRun, questions: QuestionStore) {
    this.questions = questions;
    this.#gateway = gateway;
    this.#job = job;
    this.#run = run;
  }

  begin(request: TurnRequest): Promise<TurnStart> {
    return this.#request('turns.begin', { ...request, signal: this.#run.abort.signal });
  }

  note(note: TurnNote): Promise<unknown> {
    return this.#request('turns.note', note);
  }

  finish(messages: string | undefined): Promise<unknown> {
    return this.#request('turns.finish', { messages });
  }

  pause(durationMs: number): Promise<void> {
    return sleep(durationMs, undefined, { signal: this.#run.abort.signal });
  }

  currentRun(): StepRun {
    return this.#run;
  }

  async #request<T>(method: string, params: Fields): Promise<T> {
    try {
      return await this.#gateway.request<T>(method, { ...this.#job, ...params }, 'part');
    } catch (cause) {
      throw cause instanceof UnibusError && PERMANENT.test(cause.code) ? new PermanentError(cause.code, cause.message, { cause }) : cause;
    }
  }
}

export function advances(from: ToolCallInfo['state'] | undefined, to: ToolCallInfo['state']): boolean {
  return STATES.indexOf(to) > STATES.indexOf(from);
}
