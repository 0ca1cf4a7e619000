import type { WorkerJob } from '../incoming.js';
import { markAsJson } from '../returned.js';
import { textOf } from './attachments.js';
import { agentHandlers, MAX_MESSAGES_BYTES, STRUCTURED_STEP, turnHosts } from './host.js';
import { unsupported } from './problems.js';
import { TurnRun } from './turn.js';
import type { AgentOptions, AgentReply } from './types.js';

const KEEP_MS = 30 * 24 * 3_600_000;
const RECALL_BYTES = 200_000;
const KEEP_FORMAT = 'if you have wrapped replies(...) in a function, give replies a function of the turn instead';

/** Has the format of the messages of each reply that an integration has made. */
export const formats = new WeakMap<object, string>();

/**
 * Makes the handler of an agent. Each job is one turn, and the jobs of a group are one conversation.
 * The result of a job is the last text that the model has said, or the structured answer of a framework as JSON.
 * If nothing was said, the job fails as `empty-answer`.
 */
export function agent<Message = unknown>(reply: AgentReply<Message>, options: AgentOptions = {}): (job: WorkerJob) => Promise<string> {
  if (typeof reply !== 'function') throw new TypeError('agent needs a function that takes a turn: for the AI SDK, pass replies(settings)');
  const terms = { ...checked(options), keepBeginning: options.recallBytes === undefined, format: formats.get(reply) ?? 'plain' };
  const handler = async (job: WorkerJob) => {
    const host = turnHosts.get(job);
    if (!host) throw unsupported('a copy of a job', 'pass the job as the handler got it');
    const start = await host.begin({ ...terms, input: textOf(job) });
    const other = start.untold.find(({ format }) => format !== terms.format);
    if (other) host.currentRun().warn(`gets only notes on the earlier turns of the format '${other.format}': ${KEEP_FORMAT}`);
    let text = start.turn.said.at(-1)?.text ?? '';
    if (start.turn.state !== 'finished')
      text = await new TurnRun<Message>(job, host, start, terms.recallBytes * (terms.keepBeginning ? 3 / 4 : 1)).answer(reply);
    const structured = await host.currentRun().find(STRUCTURED_STEP);
    return structured ? markAsJson(job, structured.text) : text;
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
