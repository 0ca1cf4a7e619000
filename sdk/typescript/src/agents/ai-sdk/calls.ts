import { CallError } from '../../errors.js';
import { isAsyncIterable } from '../../incoming.js';
import { REFUSED_FILE } from '../attachments.js';
import { mayRefuseFiles } from '../problems.js';
import type { CallScope } from '../scope.js';
import { failedWorks, lostResult, runToEnd } from '../tools.js';
import type { Say, Turn } from '../types.js';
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
  #lastResponse: Part[] = [];

  constructor(turn: Turn, scope: CallScope) {
    this.#turn = turn;
    this.#scope = scope;
  }

  readonly wrapStream = async (call: ModelCall): Promise<{ stream: AsyncIterable<Part> }> => {
    this.#lastResponse = await this.#scope.run(() => this.#turn.model((say) => this.#respond(call, say)));
    return { stream: play(this.#lastResponse) };
  };

  wrapTools(tools: Record<string, Tool>): Record<string, Tool> {
    return Object.fromEntries(Object.entries(tools).map(([name, tool]) => [name, tool.execute ? this.#wrapTool(name, tool) : tool]));
  }

  /** Asks once more with notes in place of the files, if those may be what the model refuses. */
  async #respond({ model, params }: ModelCall, say: Say): Promise<Part[]> {
    try {
      return await this.#record({ model, params }, say);
    } catch (error) {
      if (!(hasFiles(params.prompt) && mayRefuseFiles(error))) throw error;
    }
    const parts = await this.#record({ model, params: { ...params, prompt: withoutFiles(params.prompt, REFUSED_FILE) } }, say);
    this.#scope.context.host.currentRun().warn('has a model that has refused the files in its messages, and has got notes instead');
    return parts;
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
      if (failedWorks.has(work)) throw new ToolError(String(result), failedWorks.get(work));
      return result;
    };
    const wrapped: Tool = { ...tool, execute };
    // The step has the converted output, or the text for a lost one.
    if (tool.toModelOutput) wrapped.toModelOutput = ({ output }) => (typeof output === 'string' ? { type: 'text', value: output } : output);
    return wrapped;
  }

  /** Returns what the model wrote. The parsed input can differ in a replay, by the defaults of its schema. */
  #argumentsOf(id: string): string {
    return this.#lastResponse.find(({ type, toolCallId }) => type === 'tool-call' && toolCallId === id)?.input ?? '';
  }

  /** Runs a tool to its last output, and converts that while it is still the tool's own object. */
  async #outputOf(name: string, tool: Tool, input: unknown, call: ToolCall): Promise<unknown> {
    const limit = new TimeLimit(this.#scope.context.journal);
    limit.start('toolMs', this.timeouts.tools?.[`${name}Ms`] ?? this.timeouts.toolMs);
    let output: unknown;
    try {
      const result = await tool.execute?.(input, { ...call, abortSignal: AbortSignal.any([call.abortSignal, limit.signal]) });
      for await (const each of isAsyncIterable(result) ? result : [await runToEnd(result)]) output = each;
    } finally {
      limit.stop();
    }
    try {
      return tool.toModelOutput ? await tool.toModelOutput({ toolCallId: call.toolCallId, input, output }) : output;
    } catch (error) {
      return lostResult(this.#scope.context, name, error);
    }
  }
}

export function timeoutOf({ reason }: AbortSignal): CallError {
  return new CallError('timeout', Object(reason).message);
}

/** The stored error of a tool. The SDK gives the model its `toString`. */
class ToolError extends Error {
  readonly #text: string;

  constructor(text: string, cause: unknown) {
    super(text.replace(/^Error: /, ''), { cause });
    this.#text = /^\w+Error: /.test(this.message) ? this.message : text;
  }

  override toString(): string {
    return this.#text;
  }
}
