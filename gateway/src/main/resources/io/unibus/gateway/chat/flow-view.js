// Shows the children of a job, and what it waits for.

import { button, el, routeLink } from './dom.js';
import { exactLabel } from './exact-text.js';

/** @import { Room } from './room.js' */
/** @import { ChildCounts, ChildInfo, Job } from './types.js' */

/** The phases that most need attention come first, as in JobRows.java. */
const CHILD_ORDER = ['failed', 'cancelling', 'delayed', 'running', 'waiting', 'cancelled', 'done'];

/**
 * Returns whether a signal belongs to a question of the job. A row of the list has no steps, so there the name decides.
 * @param {string | undefined} signal
 * @param {Pick<Job, 'steps'>} job
 */
export function isAnswer(signal, { steps }) {
  const id = signal?.match(/^answer ([0-9a-f]{32})/)?.[1];
  return id !== undefined && (steps?.some((step) => step.endsWith(` ↻${id}`)) ?? true);
}

/** @param {Job} job */
export function waitWords({ waits_for, awaited_signal, steps }) {
  if (isAnswer(awaited_signal, { steps })) return ['Waits for an answer'];
  if (waits_for === 'signal') return ['Waits for the signal ', el('span', 'name', exactLabel(awaited_signal ?? ''))];
  return [waits_for === 'children' ? 'Waits for its children' : 'Waits for space in the queue'];
}

/**
 * Returns the word for the phase of a child. A parent that ends, is cancelled or undoes has cancelled its open children.
 * @param {Job} parent
 * @param {string} phase
 */
const phaseUnder = ({ ended_at, cancelling, undo }, phase) =>
  (ended_at || cancelling || undo) && ['delayed', 'running', 'waiting'].includes(phase) ? 'cancelling' : phase;

/** @param {Job} job */
const childrenOf = (job) => (job.children ?? []).map((child) => ({ ...child, phase: phaseUnder(job, child.phase) }));

/** @param {Record<string, number>} counts */
const totalOf = (counts) => Object.values(counts).reduce((sum, count) => sum + count, 0);

/** @param {Record<string, number>} counts */
function summary(counts) {
  const total = totalOf(counts);
  const phases = Object.entries(counts).flatMap(([phase, count]) => (count > 0 ? `${count.toLocaleString()} ${phase}` : []));
  return `${total.toLocaleString()} ${total === 1 ? 'child' : 'children'}: ${phases.join(', ')}`;
}

/**
 * Returns the counts of all children. The phases are known only if the job lists each child.
 * @param {Record<string, number>} phases those of the listed children
 * @param {ChildCounts} [all]
 * @returns {Record<string, number>}
 */
const countsOf = (phases, all) =>
  all && all.total > totalOf(phases) ? { 'failed or cancelled': all.failed, open: all.open, done: all.done } : phases;

/**
 * @param {Room} room
 * @param {ChildInfo[]} children
 */
function childList(room, children) {
  const rows = children.map(({ name, id, phase, error }) =>
    el(
      'li',
      '',
      el('span', `pill ${phase}`, phase),
      ' ',
      routeLink({ room: room.info.room_id, job: id }, el('bdi', '', name)),
      ' ',
      phase === 'failed' && el('code', 'problem', error),
    ),
  );
  return el('ul', 'children', ...rows);
}

/**
 * @param {Room} room
 * @param {Job} job
 */
export function allChildren(room, job) {
  const [children, all] = [childrenOf(job), job.child_counts];
  const groups = CHILD_ORDER.map((phase) => ({ phase, members: children.filter((child) => child.phase === phase) }));
  const counts = Object.fromEntries(groups.map(({ phase, members }) => [phase, members.length]));
  const sorted = groups.flatMap(({ members }) => members);
  const cut = all && all.total > children.length ? `. Only ${children.length.toLocaleString()} are listed.` : '';
  return [el('p', 'hint', summary(countsOf(counts, all)) + cut), childList(room, sorted)];
}

/**
 * Returns the children for their parent's row, which has only the first of them.
 * @param {Room} room
 * @param {Job} job
 */
export function foldedChildren(room, job) {
  const { id, child_phases = {}, child_counts } = job;
  const children = childrenOf(job);
  if (children.length === 0) return [];
  const isOpen = room.queue.unfolded.has(id);
  /** @type {Record<string, number>} */
  const phases = {};
  for (const [phase, count] of Object.entries(child_phases)) phases[phaseUnder(job, phase)] = (phases[phaseUnder(job, phase)] ?? 0) + count;
  const counts = countsOf(phases, child_counts);
  const toggle = button(child_phases.failed ? 'link fold failed' : 'link fold', summary(counts), () => room.queue.toggleFold(id));
  toggle.ariaExpanded = String(isOpen);
  if (!isOpen) return [toggle];
  const rest = totalOf(counts) - children.length;
  const list = childList(room, children);
  if (rest > 0) list.append(el('li', '', routeLink({ room: room.info.room_id, job: id }, `${rest.toLocaleString()} more`)));
  return [toggle, list];
}
