import { AsyncLocalStorage } from 'node:async_hooks';
import { PermanentError } from '../errors.js';
import type { WorkerJob } from '../incoming.js';
import { handled } from '../waiting.js';
import type { TurnHost, TurnStart } from './host.js';
import { TurnJournal } from './journal.js';
import { ModelCalls } from './models.js';
import type { TurnContext } from './patience.js';
import { unsupported } from './problems.js';
import { lowerRecall, retell } from './recall.js';
import { digest, ToolRun } from './tools.js';
import type { AgentReply, Turn } from './types.js';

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
  readonly #models: ModelCalls;
  readonly #calls: Promise<unknown>[] = [];
  readonly #toolUses = new Map<string, number>();

  constructor(job: WorkerJob, host: TurnHost, { group, turn, history, untold }: TurnStart) {
    this.#context = { job, host, journal: new TurnJournal(host, job.signal, turn) };
    const notes = retell(untold);
    this.#models = new ModelCalls(this.#context, lowerRecall(history, notes));
    // It is a plain object, so that a reply can pass on a copy with another history.
    this.#turn = {
      job,
      group,
      history: JSON.parse(history),
      prompt: notes + job.text,
      model: (work) => this.#track('turn.model', () => this.#models.call(work)),
      tool: (name, argumentsText, work) => this.#track('turn.tool', () => this.#callTool(name, argumentsText, work)),
    };
  }

  /** Gives the last text that the model has said. */
  async answer(reply: AgentReply<Message>): Promise<string> {
    const { job, host, journal } = this.#context;
    const messages = await this.#messagesOf(reply);
    this.#models.checkLast();
    if (!Array.isArray(messages)) {
      throw new PermanentError('invalid-value', 'The reply of an agent must return an array of its new messages, or nothing');
    }
    await job.step('finish turn', () => journal.finish(messages));
    if (this.#models.wasSilent) host.currentRun().warn(`has an empty result, since no text of the model reached say()`);
    return this.#models.lastText;
  }

  async #messagesOf(reply: AgentReply<Message>): Promise<unknown> {
    const { job, journal } = this.#context;
    try {
      const messages: unknown = await running.run(this.#turn, reply, this.#turn);
      await Promise.allSettled(this.#calls);
      return messages ?? [];
    } finally {
      // A framework leaves its tools behind at a Stop, but the next turn must learn what they have done.
      if (job.signal.aborted) await Promise.allSettled(this.#calls);
      journal.check();
    }
  }

  /** Refuses a call inside a step, since a replay skips the stored step, and would give the numbers of its calls to later ones. */
  #track<T>(method: string, call: () => Promise<T>): Promise<T> {
    const { host, journal } = this.#context;
    if (host.currentRun().emittingStep().step) {
      throw journal.fail(unsupported(`${method} inside a tool or step`, 'call it directly there, or spawn another agent as a child job'));
    }
    if (journal.hasEnded) return handled(call().catch((error) => host.currentRun().refuse(error)));
    const result = handled(call());
    this.#calls.push(result);
    return result;
  }

  /** Names the call by its arguments, since the ids that models give can repeat. */
  async #callTool(name: string, text: string, work: () => unknown): Promise<unknown> {
    if (typeof text !== 'string' || typeof work !== 'function') {
      throw this.#context.journal.fail(unsupported(`this call of '${name}'`, 'give turn.tool the text of the arguments, and a function'));
    }
    this.#models.checkLast();
    const tool = name.replace(/[^\w.-]/gu, '_').slice(0, 64) || '_';
    const stem = `${tool} ${digest(text).slice(0, 12)}`;
    const use = (this.#toolUses.get(stem) ?? 0) + 1;
    this.#toolUses.set(stem, use);
    return await new ToolRun(this.#context, { key: `${stem} ${use}`, tool, arguments: text }).perform(work);
  }
}
