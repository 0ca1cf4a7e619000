// Shows the failures among the jobs that the filters select, by service and error.

import { button, byId, counted, el, fill, moment, routeLink } from './dom.js';
import { revealed } from './exact-text.js';

/** @import { Queue } from './queue.js' */
/** @import { Filter } from './job-filter.js' */
/** @import { FailureGroup } from './types.js' */

const FIRST_GROUPS = 5;

/** @param {Queue} queue */
export function showFailures(queue) {
  const { failures = [], failure_groups = 0, filter = {} } = queue.preview.value ?? {};
  const listed = queue.showsAllFailures ? failures : failures.slice(0, FIRST_GROUPS);
  byId('failures').hidden = failures.length === 0 || Boolean(filter.failure);
  fill(byId('failure-rows'), [queue.routeOf(filter), listed], () => listed.map((group) => groupRow(queue, filter, group)));
  fill(byId('failures-rest'), [queue.routeOf({}), listed.length, failures.length, failure_groups], () => {
    const rest = counted(failure_groups - listed.length, 'smaller group');
    if (listed.length < failures.length) return [button('link', `Show ${rest}`, () => queue.showAllFailures())];
    return [listed.length < failure_groups && `Choose a service to see ${rest}.`];
  });
}

/**
 * @param {Queue} queue
 * @param {Filter} filter
 * @param {FailureGroup} group
 */
function groupRow(queue, filter, { service, error, failed, retrying, latest_at }) {
  /** @type {(count: number, word: string, tone: string) => HTMLElement | false} */
  const link = (count, word, tone) => {
    const state = filter.state ?? word;
    const target = routeLink(queue.routeOf({ ...filter, state, service, failure: error }), `${count.toLocaleString()} ${word}`);
    return count > 0 && Object.assign(target, { className: `pill ${tone}`, ariaLabel: `${target.text} of ${service} with ${error}` });
  };
  return el(
    'tr',
    '',
    el('td', '', el('code', 'name', service), ' ', el('bdi', 'problem', revealed(error))),
    el('td', 'wide', moment(latest_at)),
    el('td', 'right', link(failed, 'failed', 'failed'), ' ', link(retrying, 'retrying', 'delayed')),
  );
}
