// Shows the filters of a queue's jobs, and writes their changes into the page's address.

import { button, byId, fill } from './dom.js';
import { revealed } from './exact-text.js';
import { FILTER_NAMES, filterOf, STATES } from './job-filter.js';

/** @import { Filter } from './job-filter.js' */
/** @import { Queue } from './queue.js' */

const TYPING_MS = 300;
const FOLDED = /** @type {const} */ (['tenant', 'tag', 'group', 'error', 'since', 'until']);

const form = /** @type {HTMLFormElement} */ (byId('filters'));
/** @param {keyof Filter} name */
const field = (name) => /** @type {HTMLInputElement} */ (form.elements.namedItem(name));
/** @type {Queue | undefined} */
let shown;
/** The filter that the fields were last set to. Until the address changes, they keep what somebody types. */
let inFields = '';
let typing = 0;

/** @param {Queue} queue */
export function showFilters(queue) {
  const { filter, stats, found } = queue;
  const names = [...new Set(['', ...(stats.value?.services ?? []).map(({ service }) => service), filter.service ?? ''])];
  fill(field('service'), names, () => names.map((name) => new Option(name || 'All services', name)));
  field('service').value = filter.service ?? '';
  if (queue !== shown || JSON.stringify(filter) !== inFields) {
    clearTimeout(typing);
    for (const name of FILTER_NAMES) field(name).value = filter[name] ?? '';
    if (FOLDED.some((name) => filter[name])) byId('filters-fold').toggleAttribute('open', true);
  }
  shown = queue;
  inFields = JSON.stringify(filter);
  const inUse = FOLDED.filter((name) => filter[name]);
  fill(byId('filters-more'), inUse, () => ['More filters', inUse.length > 0 && `: ${inUse.join(', ')}`]);
  byId('filters-clear').hidden = !queue.isFiltered;
  const { failure } = filter;
  const remove = () => shown?.search({ failure: '' });
  fill(byId('filter-failure'), failure, () => [
    failure && button('chip', `Last error: ${revealed(failure)} ✕`, remove, `Remove the filter for the last error ${failure}`),
  ]);
  const problem = !found.value && found.problem;
  fill(byId('filter-problem'), problem, () => [problem]);
}

/**
 * Trims only what somebody has typed. A name from a link stays exact, or it would select the jobs of another name.
 * @param {keyof Filter} name
 */
function valueIn(name) {
  const present = shown?.filter[name];
  const { value } = field(name);
  return value === present?.replace(/[\r\n]/g, '') ? present : value.trim(); // a field drops line breaks
}

/** @param {EventTarget | null} changed typed text replaces the address, so that Back skips its letters */
function commit(changed) {
  clearTimeout(typing);
  if (!shown || !form.checkVisibility()) return;
  const isChoice = changed instanceof HTMLSelectElement;
  if (isChoice) field('failure').value = '';
  shown.go(filterOf(valueIn), !isChoice);
  inFields = JSON.stringify(shown.filter);
}

field('state').append(new Option('All states', ''), ...[...STATES].map(([state, { label }]) => new Option(label ?? state, state)));
form.addEventListener('input', ({ target }) => {
  clearTimeout(typing);
  typing = setTimeout(commit, TYPING_MS, target);
});
form.addEventListener('change', ({ target }) => commit(target));
form.addEventListener('submit', (event) => event.preventDefault());
byId('filters-clear').addEventListener('click', () => {
  shown?.go({});
  field('q').focus();
});
