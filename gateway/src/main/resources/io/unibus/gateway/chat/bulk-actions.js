// Retries, forgets, cancels or runs all jobs that the filters select.

import { confirmAction } from './dialogs.js';
import { actionButton, byId, counted, el, fill } from './dom.js';
import { nounOf, restrictionOf } from './job-filter.js';

/** @import { Change, Filter } from './job-filter.js' */
/** @import { Queue } from './queue.js' */
/** @import { JobTally } from './types.js' */

/** @type {Record<Change, { verb: string, past: string, adverb?: string, effect: string, unaffected?: string }>} */
const CHANGES = {
  retry: { verb: 'Retry', past: 'Retried', effect: 'Each job gets its attempts anew.', unaffected: 'whose steps are undone' },
  forget: { verb: 'Forget', past: 'Forgot', effect: 'The jobs and their errors are removed, and their keys become free.' },
  cancel: {
    verb: 'Cancel',
    past: 'Cancelled',
    effect: 'Running handlers are told to stop. Cancelled jobs cannot be retried.',
    unaffected: 'whose cancel or undos have begun',
  },
  'run-now': {
    verb: 'Run',
    past: 'Ended the delay of',
    adverb: ' now',
    effect: 'This ends each delay and each backoff, also of a job that was submitted for next month.',
    unaffected: 'whose handler sleeps, waits or is stuck',
  },
};

/** @type {(count: number, filter: Filter) => string} */
const jobsIn = (count, filter) => counted(count, nounOf(filter)) + restrictionOf(filter);

/** @type {(count: number, sentence: (jobs: string) => string) => string} */
const remark = (count, sentence) => (count > 0 ? `${sentence(counted(count, 'job'))} ` : '');

/** @param {Queue} queue */
export function showBulkActions(queue) {
  const { value, isAnswered } = queue.preview;
  const filter = value?.filter ?? {};
  const tallies = /** @type {[Change, JobTally][]} */ (Object.entries(value?.changes ?? {}));
  const total = Math.max(0, ...tallies.map(([, jobs]) => jobs.count + jobs.not_permitted + jobs.stranded_children + jobs.unaffected));
  const offered = tallies.filter(([, jobs]) => jobs.count > 0).map(([change]) => change);
  const reasons = tallies.filter(([, jobs]) => jobs.count === 0).map(([change, jobs]) => leftOut(change, jobs));
  byId('bulk').hidden = total === 0 || !queue.place;
  byId('bulk').inert = !isAnswered; // it still shows the jobs of the filters before
  fill(byId('bulk-count'), [filter, total], () => [jobsIn(total, filter)]);
  fill(byId('bulk-reasons'), reasons, () => [...new Set(reasons.flat())]);
  fill(byId('bulk-outcome'), queue.routeOf(queue.filter), () => [el('p', ''), el('p', 'problem')]);
  fill(byId('bulk-actions'), [queue.routeOf(filter), queue.filter, offered], () => {
    const [status, problem] = /** @type {[HTMLElement, HTMLElement]} */ ([...byId('bulk-outcome').children]);
    return offered.map((change) => {
      const { verb, adverb = '' } = CHANGES[change];
      const label = `${verb} all ${nounOf(filter)}s${adverb}`;
      return actionButton('', `${verb} all${adverb}…`, () => confirm(queue, change, filter, status), problem, label);
    });
  });
}

/**
 * Counts the jobs, and asks. The change then reaches only those.
 * @param {Queue} queue
 * @param {Change} change
 * @param {Filter} filter
 * @param {HTMLElement} status
 */
async function confirm(queue, change, filter, status) {
  const { verb, past, effect, adverb = '' } = CHANGES[change];
  status.replaceChildren();
  const jobs = await queue.select(change, filter);
  if (jobs.count === 0) return status.replaceChildren('No job is left to change. ', ...leftOut(change, jobs));
  const reach = [
    change === 'cancel' && filter.state === 'delayed' ? 'Delayed jobs include those that wait for an answer or a signal. ' : '',
    remark(jobs.of_others, (some) => `This includes ${some} of other members.`),
    remark(jobs.descendants, (some) => `It also reaches their children: ${some}.`),
    remark(change === 'cancel' ? jobs.with_undos : 0, (some) => `A worker then undoes the steps of ${some}.`),
    ...leftOut(change, jobs),
  ];
  const words = [el('p', 'name', `In ${queue.place}.`), el('p', '', effect, ' ', ...reach)];
  confirmAction(`${verb} ${jobsIn(jobs.count, filter)}${adverb}?`, words, `${verb} ${counted(jobs.count, 'job')}${adverb}`, async () => {
    const changed = await queue.apply(jobs);
    const skipped = remark(jobs.count - changed, (some) => `${some} had changed meanwhile.`);
    status.replaceChildren(`${past} ${jobsIn(changed, filter)}. `, skipped);
  });
}

/**
 * Returns a sentence for each reason why a change leaves out some jobs.
 * @param {Change} change
 * @param {JobTally} jobs
 */
function leftOut(change, { not_permitted, stranded_children, unaffected }) {
  const { verb, adverb = '', unaffected: kind } = CHANGES[change];
  return [
    remark(not_permitted, (some) => `You lack the right to change ${some}. An owner grants call and manage with unibus room allow.`),
    remark(stranded_children, (some) => `Retry leaves out ${some}, since only the retry of its root job repeats a child.`),
    remark(unaffected, (some) => `${verb}${adverb} leaves out ${some} ${kind}.`),
  ];
}
