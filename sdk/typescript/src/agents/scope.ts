// Numbers the calls of one agent: those of the turn's own, or those of an agent inside a tool.
import { AsyncLocalStorage } from 'node:async_hooks';
import { handled } from '../waiting.js';
import { ModelCalls } from './models.js';
import type { TurnContext } from './patience.js';
import { unsupported } from './problems.js';
import { digest, ToolRun } from './tools.js';
import type { Say } from './types.js';

const CHANGED_AGENT = 'an inner agent whose input, instructions or tools have changed since an earlier run';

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
   * description of each number: the agent's instructions, tools and input. A new one begins only after the stored ones, since it may
   * be one of those with a changed input, and would then repeat its effects.
   */
  beginAgent(description: string): Promise<CallScope> {
    return this.#track('an agent', async () => {
      const choice = this.#choosing.then(() => this.#chooseNumber(shortDigest(description)));
      this.#choosing = choice;
      const number = await choice;
      // The rules of runs hold a new step back until the stored ones have begun, unless those no longer bind.
      await this.context.job.step(this.#agentName(number), () => {
        if (this.#passesOver(number)) throw this.context.journal.fail(unsupported(CHANGED_AGENT, 'read what can change inside a step'));
        return shortDigest(description);
      });
      return new CallScope(this.context, this.call, this.#agentName(number));
    });
  }

  /** Begins the names of steps, so that they differ from those of other scopes. */
  stemOf(name: string, text: string): string {
    return `${name} ${shortDigest(this.#name ? `${this.#name}\n${text}` : text)}`;
  }

  async #chooseNumber(wanted: string): Promise<number> {
    const run = this.context.host.currentRun();
    for (let number = 1; ; number++) {
      if (this.#agents.has(number)) continue;
      const stored = await run.find(this.#agentName(number));
      if (stored && stored.text !== wanted) continue;
      this.#agents.add(number);
      return number;
    }
  }

  #passesOver(number: number): boolean {
    return [...this.#agents].filter((other) => other < number).length < number - 1;
  }

  #agentName(number: number): string {
    return `agent ${shortDigest(this.#name)} ${number}`;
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
    const stem = this.stemOf(tool, text);
    const use = (this.#toolUses.get(stem) ?? 0) + 1;
    this.#toolUses.set(stem, use);
    const call = new ToolRun(this.context, { key: `${stem} ${use}`, tool, arguments: text });
    return await call.perform(work, (inTry) => new CallScope(this.context, call).run(inTry));
  }
}

function shortDigest(text: string): string {
  return digest(text).slice(0, 12);
}
