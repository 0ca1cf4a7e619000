// Retries, forgets or cancels all jobs of a state and a service.

import { confirmAction } from './dialogs.js';
import { actionButton, byId, counted, el, fill } from './dom.js';

/** @import { Queue } from './queue.js' */
/** @import { Room } from './room.js' */
/** @import { JobSelection } from './types.js' */
/** @typedef {{ phase: string, service: string }} Scope */

/** A change with an effect that cannot be undone needs a confirmation. */
const CHANGES = {
  retry: { verb: 'Retry', past: 'Retried', effect: '' },
  forget: { verb: 'Forget', past: 'Forgot', effect: 'The jobs and their errors are removed, and their keys become free.' },
  cancel: { verb: 'Cancel', past: 'Cancelled', effect: 'Running handlers are told to stop. Cancelled jobs cannot be retried.' },
};

/** @type {(count: number, scope: Scope) => string} */
const jobsIn = (count, { phase, service }) => counted(count, `${phase} job`) + (service && ` of ${service}`);

/** @param {Room} room */
export function showBulkActions({ queue, info }) {
  const { service, text } = queue.filter;
  const phase = /** @type {const} */ (['failed', 'waiting', 'delayed', 'running']).find(
    (each) => each === (queue.filter.phase || 'failed'),
  );
  const count = (phase && queue.count(phase)) ?? 0;
  const scope = { phase: phase ?? '', service };
  const state = [info.room_id, scope, Boolean(text)];
  byId('bulk').hidden = count === 0;
  fill(byId('bulk-count'), [state, count], () => [jobsIn(count, scope)]);
  fill(byId('bulk-outcome'), state, () => [el('p', ''), el('p', 'problem')]);
  fill(byId('bulk-actions'), state, () => {
    if (text) return [el('span', 'hint', 'Clear the search to change them all.')];
    const [status, problem] = /** @type {[HTMLElement, HTMLElement]} */ ([...byId('bulk-outcome').children]);
    /** @type {(keyof typeof CHANGES)[]} */
    const changes = phase === 'failed' ? ['retry', 'forget'] : ['cancel'];
    return changes.map((change) => {
      const { verb, effect } = CHANGES[change];
      return actionButton('', `${verb} all${effect && '…'}`, () => run(queue, change, scope, status), problem, `${verb} all ${phase} jobs`);
    });
  });
}

/**
 * @param {Queue} queue
 * @param {keyof typeof CHANGES} change
 * @param {Scope} scope
 * @param {HTMLElement} status
 */
async function run(queue, change, scope, status) {
  const { verb, past, effect } = CHANGES[change];
  status.replaceChildren();
  const jobs = await queue.select(change, scope);
  const apply = async () => {
    const changed = await queue.apply(jobs);
    const skipped = remark(jobs.count - changed, (some) => `${some} had changed meanwhile.`);
    const undone = remark(change === 'retry' ? jobs.unaffected : 0, (some) => `This leaves out ${some} whose steps are undone.`);
    status.replaceChildren(`${past} ${jobsIn(changed, scope)}.${skipped}${leftOut(jobs)}${undone}`);
  };
  if (!effect || jobs.count === 0) return apply();
  const reach = [
    scope.phase === 'delayed' ? ' Delayed jobs include those that wait for an answer or a signal.' : '',
    remark(jobs.of_others, (some) => `This includes ${some} of other members.`),
    remark(jobs.descendants, (some) => `It also reaches their children: ${some}.`),
    remark(jobs.with_undos, (some) => `A worker then undoes the steps of ${some}.`),
  ].join('');
  confirmAction(`${verb} ${jobsIn(jobs.count, scope)}?`, effect + reach + leftOut(jobs), `${verb} ${counted(jobs.count, 'job')}`, apply);
}

/** @type {(count: number, sentence: (jobs: string) => string) => string} */
const remark = (count, sentence) => (count > 0 ? ` ${sentence(counted(count, 'job'))}` : '');

/** @param {JobSelection} jobs */
function leftOut({ not_permitted, stranded_children }) {
  return (
    remark(not_permitted, (some) => `This leaves out ${some} that you may not change.`) +
    remark(stranded_children, (some) => `This leaves out ${some} that only the retry of a root job repeats.`)
  );
}
