// Asks the gateway for the steps, children, signals and answers of a job, in parts that fit into its lines.
import { isDeepStrictEqual } from 'node:util';
import { withCopies } from './files.js';
import { type ChildOutcome, type FlowStore, type QuestionStore, refuse } from './flows.js';
import { inBatches, type JobRoom } from './jobs.js';
import type { Poll } from './run/host.js';
import type { StepPages } from './run/pages.js';
import type { StepStore } from './steps.js';
import { readQuestion } from './storedquestions.js';
import type { ChildJob, Content } from './types.js';
import type { Fields } from './wire.js';

type Request = <T>(method: string, params: Fields) => Promise<T>;

const NAMES_AT_ONCE = 5000;

/** Polls a wait or a spawn, whose value is one field of the answer. */
async function poll<T>(request: Request, method: string, params: Fields, field = ''): Promise<Poll<T>> {
  const answer = await request<Fields & { endedMs?: number }>(method, { ...params, pending: true });
  return answer.pending ? 'pending' : { value: answer[field] as T, endedMs: answer.endedMs };
}

export function stepStoreOf(request: Request, pages: StepPages, store: StepStore['store']): StepStore {
  return {
    progress: (text) => request('progress', { text }),
    async find(name) {
      const past = await pages.take(name);
      return past?.value ?? (await request<{ value?: Content }>('steps.find', { name })).value;
    },
    store,
    async sleep(name, durationMs) {
      const { endedMs, answer } = (await pages.take(name)) ?? {};
      return endedMs !== undefined && !answer ? { value: undefined, endedMs } : await poll(request, 'sleep', { name, durationMs });
    },
  };
}

export function flowStoreOf(request: Request, emit: FlowStore['emit'], { contents, submitting }: JobRoom, signal: AbortSignal): FlowStore {
  const load = async (outcome: ChildOutcome) =>
    outcome.result ? { ...outcome, result: await contents.load(outcome.result, { signal }) } : outcome;
  const spawn: FlowStore['spawn'] = (name, requests) =>
    withCopies(async (copies) => {
      const spawned: ChildJob[] = [];
      const batches = await inBatches(requests, contents, copies).catch(refuse);
      if (batches.length > 1) {
        // The gateway checks the whole list first, so that one that it refuses has no child.
        const terms = requests.map((each) => ({ ...each, body: '' }));
        const parts = await inBatches(terms, contents, copies);
        for (const children of parts) await request('children.spawn', { name, children, announce: true, more: children !== parts.at(-1) });
      }
      for (const children of batches) {
        const batch = await poll<ChildJob[]>(request, 'children.spawn', { name, children }, 'children');
        if (batch === 'pending') return batch;
        spawned.push(...batch.value);
      }
      return { value: spawned };
    });
  return {
    emit,
    spawn: async (name, requests) => (requests.length === 0 ? { value: [] } : await submitting(requests, () => spawn(name, requests))),
    async join(name, children, options) {
      let listed: number = 0;
      for (; children.length - listed > NAMES_AT_ONCE; listed += NAMES_AT_ONCE) {
        await request('children.join', { name, children: children.slice(listed, listed + NAMES_AT_ONCE), listed, more: true });
      }
      const outcomes: ChildOutcome[] = [];
      let endedMs: number | undefined;
      while (outcomes.length < children.length) {
        const page = await poll<ChildOutcome[]>(
          request,
          'children.join',
          { ...options, name, children: children.slice(listed), listed, offset: outcomes.length },
          'outcomes',
        );
        if (page === 'pending') return page;
        outcomes.push(...page.value);
        listed = children.length;
        endedMs ??= page.endedMs;
      }
      return { value: await Promise.all(outcomes.map(load)), endedMs };
    },
    waitForSignal: (name, signalName, options) => poll(request, 'signals.wait', { ...options, name, signalName }, 'signal'),
  };
}

export function questionStoreOf(request: Request, pages: StepPages): QuestionStore {
  return {
    async ask(name, question, inTurn) {
      const past = await pages.take(name);
      const terms = [question.text, question.choices ?? [], question.allow ?? []];
      if (past?.answer && isDeepStrictEqual(terms, [past.text, past.choices, past.allow]))
        return { value: past.answer, endedMs: past.endedMs };
      return await poll(request, 'questions.ask', { ...question, name, inTurn }, 'answer');
    },
    async find(name) {
      const step = pages.lastQuestion(name);
      return step ? readQuestion((await request<{ value: Content }>('steps.find', { name: step })).value.data) : undefined;
    },
  };
}
