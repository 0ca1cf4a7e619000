import type { WorkerJob } from '../incoming.js';
import { agentHandlers, MAX_MESSAGES_BYTES, turnHosts } from './host.js';
import { unsupported } from './problems.js';
import { TurnRun } from './turn.js';
import type { AgentOptions, AgentReply } from './types.js';

const KEEP_MS = 30 * 24 * 3_600_000;
const RECALL_BYTES = 200_000;

/** Has the format of the messages of each reply that an integration has made. */
export const formats = new WeakMap<object, string>();

/**
 * Makes the handler of an agent, for a queue with flows. Each job is one turn, and the jobs of a group are one conversation.
 * The result of a job is the last text that the model has said.
 */
export function agent<Message = unknown>(reply: AgentReply<Message>, options: AgentOptions = {}): (job: WorkerJob) => Promise<string> {
  if (typeof reply !== 'function') throw new TypeError('agent needs a function that takes a turn: for the AI SDK, pass replies(settings)');
  const terms = { ...checked(options), format: formats.get(reply) ?? 'plain' };
  const handler = async (job: WorkerJob) => {
    const host = turnHosts.get(job);
    if (!host) throw unsupported('a copy of a job', 'pass the job as the handler got it');
    const start = await host.begin({ ...terms, input: job.text });
    if (start.turn.state !== 'finished') return await new TurnRun<Message>(job, host, start).answer(reply);
    host.currentRun().expectsReplay = false;
    return start.turn.said.at(-1)?.text ?? '';
  };
  agentHandlers.add(handler);
  return handler;
}

function checked({ keepMs = KEEP_MS, recallBytes = RECALL_BYTES, whenFull = 'fail', ...others }: AgentOptions) {
  const [unknown] = Object.keys(others);
  if (unknown) throw new TypeError(`An agent has no option ${unknown}: give keepMs, recallBytes or whenFull`);
  if (!Number.isFinite(keepMs) || keepMs < 0) throw new RangeError(`The option keepMs must be 0 or more milliseconds, not ${keepMs}`);
  if (!Number.isInteger(recallBytes) || recallBytes < 0 || recallBytes > MAX_MESSAGES_BYTES) {
    throw new RangeError(`The option recallBytes must be from 0 to ${MAX_MESSAGES_BYTES}, not ${recallBytes}`);
  }
  if (!['fail', 'drop-oldest'].includes(whenFull)) throw new RangeError(`The option whenFull is 'fail' or 'drop-oldest', not ${whenFull}`);
  return { keepMs: Math.ceil(keepMs), recallBytes, dropOldest: whenFull === 'drop-oldest' };
}
