// Numbers the calls of one agent: those of the turn's own, or those of an agent inside a tool.
import { AsyncLocalStorage } from 'node:async_hooks';
import { handled } from '../waiting.js';
import { ModelCalls } from './models.js';
import type { TurnContext } from './patience.js';
import { unsupported } from './problems.js';
import { digest, ToolRun } from './tools.js';
import type { Say } from './types.js';

const CHANGED_AGENT = 'with an inner agent whose input or instructions no earlier run had, and which counts as';

const running = new AsyncLocalStorage<CallScope>();

export function currentScope(): CallScope | undefined {
  return running.getStore();
}

/** Each try of a tool has a scope of its own, so a replay that skips the tool changes no other number. */
export class CallScope {
  readonly context: TurnContext;
  readonly models: ModelCalls;
  /** The call of a tool that encloses it, if any. */
  readonly call: ToolRun | undefined;
  readonly #name: string;
  readonly #toolUses = new Map<string, number>();
  readonly #agents = new Set<number>();
  #hasRecognized = false;
  #choosing: Promise<unknown> = Promise.resolve();

  constructor(context: TurnContext, call?: ToolRun, name = call?.key ?? '') {
    this.context = context;
    this.call = call;
    this.#name = name;
    this.models = new ModelCalls(context, name && shortDigest(name));
  }

  /** Is true if each replay of this scope reaches the calling code. */
  get isOutsideSteps(): boolean {
    return this.context.host.currentRun().emittingStep().step === this.call?.key;
  }

  get isOfInnerAgent(): boolean {
    return this.#name !== (this.call?.key ?? '');
  }

  run<T>(work: () => T): T {
    return running.run(this, work);
  }

  model<T>(work: (say: Say) => T | PromiseLike<T>): Promise<T> {
    return this.#track('turn.model', () => this.models.call(work));
  }

  tool(name: string, argumentsText: string, work: () => unknown): Promise<unknown> {
    return this.#track('turn.tool', () => this.#callTool(name, argumentsText, work));
  }

  /**
   * Makes the scope of an agent inside a tool. Agents side by side may begin in another order in a replay, so a step keeps the
   * description of each number: the agent's instructions, tools and input. One that has changed, as by a time in it, gets the first
   * free number. But if others were recognized, it is more likely a new one.
   */
  beginAgent(description: string): Promise<CallScope> {
    return this.#track('an agent', async () => {
      const choice = this.#choosing.then(() => this.#chooseName(shortDigest(description)));
      this.#choosing = choice;
      const name = await choice;
      await this.context.job.step(name, () => shortDigest(description)); // a replay may hold this back until another agent has begun
      return new CallScope(this.context, this.call, name);
    });
  }

  async #chooseName(wanted: string): Promise<string> {
    const nameOf = (number: number) => `agent ${shortDigest(this.#name)} ${number}`;
    let firstFree: number | undefined;
    for (let number = 1; ; number++) {
      if (this.#agents.has(number)) continue;
      firstFree ??= number;
      const stored = await this.context.host.currentRun().find(nameOf(number));
      if (stored && stored.text !== wanted) continue;
      const chosen = stored || this.#hasRecognized ? number : firstFree;
      if (number > firstFree) this.context.host.currentRun().loosenInside(); // the agents that it passes over may never come
      if (!stored && number > firstFree) {
        const guess = this.#hasRecognized ? 'a new agent, whose calls all run' : 'the next stored agent, whose calls it takes';
        this.context.host.currentRun().warn(`replays '${this.call?.key}' ${CHANGED_AGENT} ${guess}: read what can change inside a step`);
      }
      this.#hasRecognized ||= stored !== undefined;
      this.#agents.add(chosen);
      return nameOf(chosen);
    }
  }

  /** Refuses a call inside a step, since a replay skips the stored step, and would give the numbers of its calls to later ones. */
  #track<T>(what: string, call: () => Promise<T>): Promise<T> {
    const { host, journal, calls } = this.context;
    if (journal.hasEnded) return handled(call().catch((error) => host.currentRun().refuse(error)));
    if (!this.isOutsideSteps) throw journal.fail(unsupported(`${what} inside a step`, 'call it outside that step, or inside a tool'));
    const result = handled(call());
    calls.push(result);
    return result;
  }

  /** Names the call by its arguments, since the ids that models give can repeat. */
  async #callTool(name: string, text: string, work: () => unknown): Promise<unknown> {
    if (typeof text !== 'string' || typeof work !== 'function') {
      throw this.context.journal.fail(unsupported(`this call of '${name}'`, 'give turn.tool the text of the arguments, and a function'));
    }
    this.models.checkLast();
    const tool = name.replace(/[^\w.-]/gu, '_').slice(0, 64) || '_';
    const stem = `${tool} ${shortDigest(this.#name ? `${this.#name}\n${text}` : text)}`;
    const use = (this.#toolUses.get(stem) ?? 0) + 1;
    this.#toolUses.set(stem, use);
    const call = new ToolRun(this.context, { key: `${stem} ${use}`, tool, arguments: text });
    return await call.perform(work, (inTry) => new CallScope(this.context, call).run(inTry));
  }
}

function shortDigest(text: string): string {
  return digest(text).slice(0, 12);
}
