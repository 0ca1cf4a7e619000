import { AsyncLocalStorage } from 'node:async_hooks';
import { PermanentError } from '../errors.js';
import type { WorkerJob } from '../incoming.js';
import { textOf } from './attachments.js';
import type { TurnHost, TurnStart } from './host.js';
import { TurnJournal } from './journal.js';
import type { TurnContext } from './patience.js';
import { lowerRecall, retell } from './recall.js';
import { CallScope, currentScope } from './scope.js';
import type { AgentReply, Turn } from './types.js';

const SILENT = 'The turn has ended without having said anything: let the loop run until the model answers, and pass its text to say()';

const running = new AsyncLocalStorage<Turn>();

/** Returns the turn of the calling code. So a tool learns the `group`, or asks, sleeps and joins with the `job`. */
export function currentTurn(): Turn {
  const turn = running.getStore();
  if (!turn) throw new TypeError('No turn is running: call this code from a handler that agent() has made');
  return turn;
}

/** One run of a turn. It calls the user's reply, and finishes the turn only if nothing has interrupted that. */
export class TurnRun<Message> {
  readonly #context: TurnContext;
  readonly #turn: Turn<Message>;
  readonly #scope: CallScope;

  constructor(job: WorkerJob, host: TurnHost, { group, turn, history, untold }: TurnStart, mostBytes: number) {
    const notes = retell(untold);
    const journal = new TurnJournal(host, job.signal, turn);
    this.#context = { job, host, journal, calls: [], mostBytes, lowerRecall: lowerRecall(history, notes) };
    this.#scope = new CallScope(this.#context);
    // It is a plain object, so that a reply can pass on a copy with another history.
    this.#turn = {
      job,
      group,
      history: JSON.parse(history),
      prompt: notes + textOf(job),
      model: (work) => this.#callingScope().model(work),
      tool: (name, argumentsText, work) => this.#callingScope().tool(name, argumentsText, work),
    };
  }

  /** Gives the last text that the model has said. */
  async answer(reply: AgentReply<Message>): Promise<string> {
    const { job, journal } = this.#context;
    const messages = await this.#messagesOf(reply);
    this.#scope.models.checkLast();
    if (!Array.isArray(messages)) {
      throw new PermanentError('invalid-value', 'The reply of an agent must return an array of its new messages, or nothing');
    }
    if (!this.#scope.models.lastText) throw new PermanentError('empty-answer', SILENT);
    await job.step('finish turn', () => journal.finish(messages));
    return this.#scope.models.lastText;
  }

  #callingScope(): CallScope {
    const scope = currentScope();
    return scope?.context === this.#context ? scope : this.#scope;
  }

  async #messagesOf(reply: AgentReply<Message>): Promise<unknown> {
    const { job, journal } = this.#context;
    try {
      const messages: unknown = await this.#scope.run(() => running.run(this.#turn, reply, this.#turn));
      await Promise.allSettled(this.#context.calls);
      return messages ?? [];
    } finally {
      // A framework leaves its tools behind at a Stop, but the next turn must learn what they have done.
      if (job.signal.aborted) await Promise.allSettled(this.#context.calls);
      journal.check();
    }
  }
}
