import { Buffer } from 'node:buffer';
import type { TurnHost, TurnNote, TurnRequest, TurnStart } from '../agents/host.js';
import { type Conversation, decodeTurn, type EncodedTurn, type ToolCallInfo, type TurnInfo } from '../conversations.js';
import { PermanentError } from '../errors.js';
import type { QuestionStore } from '../flows.js';
import { nextTurn, type StepRun } from '../run/run.js';

const ARGUMENTS_LENGTH = 500;
const LEFT_OUT = '(This message is left out.)';

const stored = new WeakMap<FakeConversation, FakeTurnHost[]>();

/** The memory that several `FakeJob` objects share, as the jobs of one group do. It never expires, and is never full. */
export class FakeConversation implements Conversation {
  readonly group: string;
  readonly #turns: FakeTurnHost[] = [];

  constructor(group: string = 'test') {
    this.group = group;
    stored.set(this, this.#turns);
  }

  async turns(): Promise<TurnInfo[]> {
    return this.#turns.map((turn) => decodeTurn(turn.view()));
  }

  async delete(): Promise<boolean> {
    return this.#turns.splice(0).length > 0;
  }
}

/** Keeps the turn of one fake job. Its pauses take no time. */
export class FakeTurnHost implements TurnHost {
  readonly questions: QuestionStore;
  readonly currentRun: () => StepRun;
  isRefused = false;
  readonly #job: string;
  readonly #group: string | undefined;
  readonly #conversation: FakeTurnHost[];
  readonly #begunAt = new Date();
  readonly #said = new Map<number, string>();
  readonly #calls = new Map<string, ToolCallInfo>();
  #request: TurnRequest | undefined;
  #state: TurnInfo['state'] = 'open';
  #loweredRecall: number | undefined;
  #messages: string | undefined;

  constructor(job: string, conversation: FakeConversation | undefined, questions: QuestionStore, currentRun: () => StepRun) {
    this.#job = job;
    this.#group = conversation?.group;
    this.#conversation = (conversation && stored.get(conversation)) ?? [];
    this.questions = questions;
    this.currentRun = currentRun;
  }

  async begin(request: TurnRequest): Promise<TurnStart> {
    if (!this.#request) this.#conversation.push(this);
    this.#request = request;
    this.#checkStored();
    if (this.#state !== 'finished') {
      if (this.#conversation.at(-1) !== this) {
        throw new PermanentError('turn-superseded', 'The conversation has gone on since this turn: send the message again');
      }
      this.#state = 'open';
      this.isRefused = false;
    }
    const earlier = request.keepMs > 0 ? this.#conversation.slice(0, -1) : [];
    return { group: this.#group, turn: this.view(), ...recall(earlier, request, this.#loweredRecall ?? request.recallBytes) };
  }

  async note({ said, call, recallBytes }: TurnNote): Promise<void> {
    this.#checkStored();
    this.#loweredRecall = recallBytes ?? this.#loweredRecall;
    if (said) this.#said.set(said.number, said.text);
    if (call) {
      const after = this.#calls.get(call.key)?.after ?? Math.max(0, ...this.#said.keys());
      this.#calls.set(call.key, { ...call, arguments: call.arguments.slice(0, ARGUMENTS_LENGTH), after });
    }
  }

  async finish(messages: string | undefined): Promise<void> {
    this.#checkStored();
    this.#state = 'finished';
    this.#messages = messages;
  }

  pause(): Promise<void> {
    return nextTurn();
  }

  fail(error: unknown): void {
    this.isRefused = this.#state === 'open' && Object(error).code !== 'model-unavailable';
  }

  endRun(): void {
    if (this.#state === 'open') this.#state = 'interrupted';
  }

  view(): EncodedTurn {
    return {
      job: this.#job,
      service: 'test',
      format: this.#request?.format ?? '',
      state: this.#state,
      begunAt: this.#begunAt,
      input: this.#request?.input ?? '',
      said: Array.from(this.#said, ([number, text]) => ({ number, text })),
      text: [...this.#said.values()].join('\n\n'),
      calls: [...this.#calls.values()],
      messages: this.#messages,
    };
  }

  #checkStored(): void {
    if (this.#conversation.includes(this)) return;
    throw new PermanentError('conversation-deleted', 'The conversation was deleted during this turn: send the message again');
  }
}

/** Chooses the history as a queue does, but does not shorten the untold turns. */
function recall(earlier: FakeTurnHost[], request: TurnRequest, recallBytes: number): Pick<TurnStart, 'history' | 'untold'> {
  const chosen: { number: number; usedBytes: number; messages: string }[] = [];
  const untold: EncodedTurn[] = [];
  let usedBytes = 0;
  for (const [index, host] of [...earlier.entries()].reverse()) {
    const turn = host.view();
    const { messages } = turn;
    if (messages && turn.format === request.format && Buffer.byteLength(messages) <= recallBytes) {
      usedBytes += Buffer.byteLength(messages);
      if (usedBytes > recallBytes) break;
      chosen.unshift({ number: index + 1, usedBytes, messages });
    } else if (usedBytes === 0 && (!host.isRefused || turn.calls.length > 0)) {
      untold.unshift(host.isRefused ? { ...turn, input: LEFT_OUT, said: [], text: '' } : turn);
    }
  }
  const starts = request.keepBeginning && usedBytes > recallBytes ? chosen.filter((turn) => turn.usedBytes >= recallBytes >> 1) : [];
  const [start = 0] = starts.map(({ number }) => number).sort((a, b) => (b & -b) - (a & -a));
  const history = chosen.flatMap(({ number, messages }) => (number >= start ? JSON.parse(messages) : []));
  return { history: JSON.stringify(history), untold };
}
