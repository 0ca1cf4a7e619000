// Asks the gateway for the children, signals and answers of a job, in parts that fit into its lines.
import { withCopies } from './files.js';
import { type ChildOutcome, type FlowStore, type QuestionStore, refuse } from './flows.js';
import { inBatches, type JobRoom } from './jobs.js';
import type { WithJson } from './json.js';
import type { ChildJob, JobAnswer, JobSignal } from './types.js';
import type { Fields } from './wire.js';

type Request = <T>(method: string, params: Fields) => Promise<{ asleep: true } | ({ asleep: false } & T)>;

export function flowStoreOf(request: Request, emit: FlowStore['emit'], { contents, submitting }: JobRoom, signal: AbortSignal): FlowStore {
  const load = async (outcome: ChildOutcome) =>
    outcome.result ? { ...outcome, result: await contents.load(outcome.result, { signal }) } : outcome;
  const spawn: FlowStore['spawn'] = (requests) =>
    withCopies(async (copies) => {
      const spawned: ChildJob[] = [];
      for (const children of await inBatches(requests, contents, copies).catch(refuse)) {
        const answer = await request<{ children: ChildJob[] }>('children.spawn', { children });
        if (answer.asleep) return 'asleep';
        spawned.push(...answer.children);
      }
      return spawned;
    });
  return {
    emit,
    spawn: async (requests) => (requests.length === 0 ? [] : await submitting(requests, () => spawn(requests))),
    async join(name, children, options) {
      const outcomes: ChildOutcome[] = [];
      while (outcomes.length < children.length) {
        const page = await request<{ outcomes: ChildOutcome[] }>('children.join', { ...options, name, children, offset: outcomes.length });
        if (page.asleep) return 'asleep';
        outcomes.push(...page.outcomes);
      }
      return await Promise.all(outcomes.map(load));
    },
    async waitForSignal(name, signalName, options) {
      const answer = await request<{ signal?: WithJson<JobSignal> }>('signals.wait', { ...options, name, signalName });
      return answer.asleep ? 'asleep' : answer.signal;
    },
  };
}

export function questionStoreOf(request: Request, getJob: () => Promise<{ steps?: string[] }>): QuestionStore {
  return {
    async askedNames() {
      const { steps = [] } = await getJob().catch(() => ({ steps: [] })); // only the order of the turns depends on it
      return steps.flatMap((step) => /^(.*) ↻[0-9a-f]{32}$/s.exec(step)?.[1] ?? []);
    },
    async ask(name, question) {
      const reply = await request<{ answer?: JobAnswer }>('questions.ask', { ...question, name });
      return reply.asleep ? 'asleep' : reply.answer;
    },
  };
}
