// Turns the stream of a model into the value of a step, and back.
import { ReadableStream } from 'node:stream/web';
import { RetryAfterError } from '../../errors.js';
import { unsupported } from '../problems.js';
import type { Say } from '../types.js';

/** A part of a model's stream, with the fields that matter here. */
export interface Part {
  type: string;
  id?: string;
  delta?: string;
  providerMetadata?: unknown;
  toolCallId?: string;
  input?: string;
  providerExecuted?: boolean;
  timestamp?: Date | string;
  finishReason?: { unified: string; raw?: string };
  error?: unknown;
  headers?: unknown;
  body?: unknown;
}

const ABORTS = ['error', 'abort', 'aborted', 'failed', 'insufficient_system_resource'];
const UNSTORED = ['ping', 'raw'];

/** Reads a stream to its end, and gives its parts as JSON holds them. It throws unless the response is whole. */
export async function record(stream: AsyncIterable<Part>, say: Say): Promise<Part[]> {
  const parts: Part[] = [];
  for await (const part of stream) {
    checkPart(part);
    if (part.type === 'text-delta') await say(part.delta ?? '');
    if (!UNSTORED.includes(part.type)) append(parts, part.type === 'response-metadata' ? withoutRawResponse(part) : part);
  }
  const calls = parts.filter(({ type, providerExecuted }) => type === 'tool-call' && !providerExecuted);
  invalidateIfCut(calls, finishOf(parts));
  makeIdsUnique(calls);
  return JSON.parse(JSON.stringify(parts));
}

export function play(parts: Part[]): AsyncIterable<Part> {
  return new ReadableStream<Part>({
    start(controller) {
      for (const part of parts) controller.enqueue(part.timestamp ? { ...part, timestamp: new Date(part.timestamp) } : part);
      controller.close();
    },
  });
}

function checkPart({ type, error }: Part): void {
  if (type === 'error') throw error;
  if (type === 'file' || type === 'reasoning-file') throw unsupported('files that the model generates', 'make and store them in a tool');
  if (type === 'tool-approval-request') throw unsupported("approvals for a provider's tool", 'call approve() in a tool of your own');
}

/** A simulated stream passes on the provider's headers and body, which no guard has seen. */
function withoutRawResponse({ headers: _headers, body: _body, ...part }: Part): Part {
  return part;
}

/** Joins neighbouring deltas, so that a long answer fits into a step. */
function append(parts: Part[], part: Part): void {
  const last = parts.at(-1);
  if (last?.delta !== undefined && last.type === part.type && last.id === part.id) {
    last.delta += part.delta;
    last.providerMetadata = part.providerMetadata ?? last.providerMetadata;
  } else {
    parts.push({ ...part });
  }
}

function finishOf(parts: Part[]): Part {
  const finish = parts.findLast(({ type }) => type === 'finish');
  const { unified = 'interrupted', raw } = { ...finish?.finishReason };
  // Older providers call a stream that just ends `other`.
  if (!finish || unified === 'interrupted' || unified === 'error' || (unified === 'other' && (!raw || ABORTS.includes(raw)))) {
    throw new RetryAfterError('stream-broken', 'The stream of the model has broken off', 0);
  }
  return finish;
}

/**
 * Makes the calls of a response that ended early invalid, so that the model gets an error for each.
 * The SDK would leave them without results, and then refuse each history that has them.
 */
function invalidateIfCut(calls: Part[], finish: Part): void {
  const reason = finish.finishReason?.unified;
  if (calls.length === 0 || reason === 'stop' || reason === 'tool-calls') return;
  for (const call of calls) call.input = `This call was not run, since the response ended early with the reason ${reason}.`;
  finish.finishReason = { ...finish.finishReason, unified: 'tool-calls' };
}

/** Some servers give all calls one id, but the SDK matches calls and results by it. */
function makeIdsUnique(calls: Part[]): void {
  const taken = new Set<string | undefined>();
  for (const call of calls) {
    while (taken.has(call.toolCallId)) call.toolCallId = `${call.toolCallId}_${taken.size}`;
    taken.add(call.toolCallId);
  }
}
