import { isAsyncIterable } from '../../incoming.js';
import { lostResult, runToEnd } from '../tools.js';
import type { Turn } from '../types.js';
import { type Part, play, record } from './recording.js';
import type { Tool } from './settings.js';

type ModelCall = { doStream(): PromiseLike<{ stream: AsyncIterable<Part> }> };

/** Passes the calls that one `streamText` makes of its model and its tools through a turn. */
export class DurableCalls {
  readonly #turn: Turn;
  #lastResponse: Part[] = [];

  constructor(turn: Turn) {
    this.#turn = turn;
  }

  readonly wrapStream = async ({ doStream }: ModelCall): Promise<{ stream: AsyncIterable<Part> }> => {
    this.#lastResponse = await this.#turn.model(async (say) => record((await doStream()).stream, say));
    return { stream: play(this.#lastResponse) };
  };

  wrapTools(tools: Record<string, Tool>): Record<string, Tool> {
    return Object.fromEntries(Object.entries(tools).map(([name, tool]) => [name, tool.execute ? this.#wrapTool(name, tool) : tool]));
  }

  #wrapTool(name: string, tool: Tool): Tool {
    const wrapped: Tool = {
      ...tool,
      execute: (input, call) => this.#turn.tool(name, this.#argumentsOf(call.toolCallId), () => outputOf(tool, input, call)),
    };
    // The step has the converted output, or the text of an error.
    if (tool.toModelOutput) wrapped.toModelOutput = ({ output }) => (typeof output === 'string' ? { type: 'text', value: output } : output);
    return wrapped;
  }

  /** Returns what the model wrote. The parsed input can differ in a replay, by the defaults of its schema. */
  #argumentsOf(id: string): string {
    return this.#lastResponse.find(({ type, toolCallId }) => type === 'tool-call' && toolCallId === id)?.input ?? '';
  }
}

/** Runs a tool to its last output, and converts that while it is still the tool's own object. */
async function outputOf(tool: Tool, input: unknown, call: { toolCallId: string }): Promise<unknown> {
  const result = await tool.execute?.(input, call);
  let output: unknown;
  for await (const each of isAsyncIterable(result) ? result : [await runToEnd(result)]) output = each;
  try {
    return tool.toModelOutput ? await tool.toModelOutput({ toolCallId: call.toolCallId, input, output }) : output;
  } catch (error) {
    return lostResult(error);
  }
}
