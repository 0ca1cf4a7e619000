import { CallError, PermanentError } from '../../errors.js';
import { isAsyncIterable } from '../../incoming.js';
import { REFUSED_FILE } from '../attachments.js';
import { isContextTooLong, mayRefuseFiles } from '../problems.js';
import { type CallScope, currentScope } from '../scope.js';
import { failedWorks, runToEnd } from '../tools.js';
import type { Say, Turn } from '../types.js';
import type { DurableCallbacks } from './callbacks.js';
import { TimeLimit, type Timeouts, until } from './limits.js';
import { hasFiles, type Message, withoutFiles } from './messages.js';
import { type Part, play, record } from './recording.js';
import type { Tool, ToolCall } from './settings.js';

interface ModelRequest {
  prompt: Message[];
  abortSignal: AbortSignal;
}

interface ModelCall {
  model: { doStream(request: ModelRequest): PromiseLike<{ stream: AsyncIterable<Part> }> };
  params: ModelRequest;
}

const NO_OUTPUT = ['ping', 'raw', 'stream-start', 'response-metadata'];

/** Passes the calls that one `streamText` makes of its model and its tools through a turn. */
export class DurableCalls {
  timeouts: Timeouts = {};
  readonly #turn: Turn;
  readonly #scope: CallScope;
  readonly #failedIds = new Set<string>();
  #lastResponse: Part[] = [];

  constructor(turn: Turn, scope: CallScope) {
    this.#turn = turn;
    this.#scope = scope;
  }

  readonly wrapStream = async (call: ModelCall): Promise<{ stream: AsyncIterable<Part> }> => {
    this.#lastResponse = await this.#scope.run(() => this.#turn.model((say) => this.#respond(call, say)));
    return { stream: play(this.#lastResponse) };
  };

  wrapTools(tools: Record<string, Tool>, callbacks: DurableCallbacks): Record<string, Tool> {
    const wrap = (name: string, tool: Tool) => callbacks.wrap(tool.execute ? this.#wrapTool(name, tool) : tool, { ignoresErrors: false });
    return Object.fromEntries(Object.entries(tools).map(([name, tool]) => [name, wrap(name, tool)]));
  }

  /** Asks again with notes in place of the files of earlier turns, if the model may have refused those. */
  async #respond({ model, params }: ModelCall, say: Say): Promise<Part[]> {
    const end = this.#endOfHistory(params.prompt);
    const own = params.prompt.slice(end);
    for (let earlier = params.prompt.slice(0, end); ; earlier = withoutFiles(earlier, REFUSED_FILE)) {
      try {
        return await this.#record({ model, params: { ...params, prompt: [...earlier, ...own] } }, say);
      } catch (cause) {
        if (!mayRefuseFiles(cause)) throw cause;
        if (hasFiles(earlier)) continue;
        if (!hasFiles(own) || isContextTooLong(cause) || this.#scope.call) throw cause;
        throw new PermanentError('model-refused', 'The model has refused a request with a file of this turn: send another file', { cause });
      }
    }
  }

  /** Allows for a `prepareStep` that drops earlier messages, or adds one of the user. An inner agent has no earlier turns. */
  #endOfHistory(prompt: Message[]): number {
    const start = prompt.findIndex(({ role }) => role !== 'system');
    const lastOfUser = prompt.findLastIndex(({ role }) => role === 'user');
    return this.#scope.call ? 0 : Math.max(0, Math.min(start + this.#turn.history.length, lastOfUser));
  }

  async #record({ model, params }: ModelCall, say: Say): Promise<Part[]> {
    const { firstChunkMs, chunkMs } = this.timeouts;
    const silence = new TimeLimit();
    const abortSignal = AbortSignal.any([params.abortSignal, silence.signal]);
    async function* timed() {
      for await (const part of until(abortSignal, async () => (await model.doStream({ ...params, abortSignal })).stream)) {
        if (!NO_OUTPUT.includes(part.type)) silence.start('chunkMs', chunkMs);
        yield part;
      }
    }
    silence.start('firstChunkMs', firstChunkMs);
    try {
      return await record(timed(), say);
    } catch (error) {
      // Only silence is waited out as a broken stream. No further try could begin after the other time-outs.
      throw params.abortSignal.aborted && !this.#turn.job.signal.aborted ? timeoutOf(params.abortSignal) : error;
    } finally {
      silence.stop();
    }
  }

  #wrapTool(name: string, tool: Tool): Tool {
    const execute = async (input: unknown, call: ToolCall) => {
      const work = () => this.#outputOf(name, tool, input, call);
      const result = await this.#scope.run(() => this.#turn.tool(name, this.#argumentsOf(call.toolCallId), work));
      if (failedWorks.has(work)) this.#failedIds.add(call.toolCallId);
      else this.#failedIds.delete(call.toolCallId);
      return result;
    };
    // If the tool converts its output, the step has the converted one, or else a text.
    const toModelOutput: Tool['toModelOutput'] = ({ toolCallId, output }) =>
      tool.toModelOutput && typeof output !== 'string' ? output : modelOutputOf(output, this.#failedIds.has(toolCallId));
    return { ...tool, execute, toModelOutput };
  }

  /** Returns what the model wrote. The parsed input can differ in a replay, by the defaults of its schema. */
  #argumentsOf(id: string): string {
    return this.#lastResponse.find(({ type, toolCallId }) => type === 'tool-call' && toolCallId === id)?.input ?? '';
  }

  /** Runs a tool to its last output, and converts that while it is still the tool's own object. */
  async #outputOf(name: string, tool: Tool, input: unknown, call: ToolCall): Promise<unknown> {
    const limit = new TimeLimit(this.#scope.context.journal);
    limit.start('toolMs', this.timeouts.tools?.[`${name}Ms`] ?? this.timeouts.toolMs);
    const abortSignal = AbortSignal.any([call.abortSignal, limit.signal]);
    const running = currentScope()?.call;
    if (running) {
      running.signal = abortSignal;
      running.tellsErrors = true;
    }
    let output: unknown;
    try {
      const result = await tool.execute?.(input, { ...call, abortSignal });
      for await (const each of isAsyncIterable(result) ? result : [await runToEnd(result)]) output = each;
    } finally {
      limit.stop();
    }
    try {
      return tool.toModelOutput ? await tool.toModelOutput({ toolCallId: call.toolCallId, input, output }) : output;
    } catch (error) {
      return running?.loseResult(error);
    }
  }
}

export function timeoutOf({ reason }: AbortSignal): CallError {
  return new CallError('timeout', Object(reason).message);
}

/** Converts an output as the SDK does. It words an error as `toString` would have, which begins with the error's own class. */
function modelOutputOf(output: unknown, hasFailed: boolean): unknown {
  if (typeof output !== 'string') return { type: 'json', value: output ?? null };
  return hasFailed ? { type: 'error-text', value: output.replace(/^Error: (?=\w+Error: )/, '') } : { type: 'text', value: output };
}
