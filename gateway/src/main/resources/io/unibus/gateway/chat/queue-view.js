// Shows a queue: counts, chart, filters, one page of jobs, and schedules.

import { showBulkActions } from './bulk-actions.js';
import { button, byId, counted, el, fill, moment, place, routeLink } from './dom.js';
import { foldedChildren, waitWords } from './flow-view.js';
import { jobActions, phasePill, shortId, withoutFrames } from './job-view.js';
import { DEPTHS, PAGE_JOBS } from './queue.js';
import { chart } from './queue-chart.js';
import { showHealth } from './queue-health.js';

/** @import { Queue } from './queue.js' */
/** @import { Room } from './room.js' */
/** @import { Job, Schedule } from './types.js' */

/** Each phase with its field in the statistics. */
const COUNTS = Object.entries(
  /** @type {const} */ ({
    failed: 'failed',
    running: 'running',
    waiting: 'waiting',
    delayed: 'delayed',
    done: 'done_total',
    cancelled: 'cancelled_total',
  }),
);

const search = /** @type {HTMLInputElement} */ (byId('job-search'));
const services = /** @type {HTMLSelectElement} */ (byId('job-service'));
const phases = /** @type {HTMLSelectElement} */ (byId('job-phase'));
/** @type {Queue | undefined} */
let shown;
/** @type {Map<string, HTMLElement>} rows are kept by id, so that the focus never passes to the button of another job */
let rows = new Map();

/**
 * @param {Room} room
 * @param {string} me
 */
export function showQueue(room, me) {
  const { queue } = room;
  if (queue !== shown) {
    search.value = queue.filter.text;
    rows.clear();
    byId('questions-fold').toggleAttribute('open', true);
    byId('job-refusal').textContent = '';
  }
  shown = queue;
  phases.value = queue.filter.phase;
  const polls = [queue.stats, queue.found, queue.chart, queue.schedules, queue.health, room.questions.poll];
  const problem = polls.find((poll) => poll.problem)?.problem;
  fill(byId('queue-problem'), problem, () => [problem && `This view is not up to date: ${problem}`]);
  showCounts(queue);
  showBulkActions(room);
  showHealth(room);
  fill(byId('chart'), queue.chart.value, () => (queue.chart.value ? chart(queue.chart.value.endings) : []));
  showJobs(room, me);
  showPager(queue);
  const schedules = queue.schedules.value?.schedules ?? [];
  byId('schedules-section').hidden = schedules.length === 0;
  fill(byId('schedules-count'), schedules.length, () => [counted(schedules.length, 'schedule')]);
  fill(byId('schedules'), schedules, () => schedules.map(scheduleRow));
}

/** @param {Queue} queue */
function showCounts(queue) {
  const { stats, filter } = queue;
  const all = stats.value?.services ?? [];
  const names = [...new Set(['', ...all.map(({ service }) => service), filter.service])];
  fill(services, names, () => names.map((name) => new Option(name || 'All services', name)));
  services.value = filter.service;
  COUNTS.forEach(([phase, field], index) => {
    const tile = byId('counts').children[index] ?? byId('counts').appendChild(button(phase, '', () => togglePhase(phase)));
    const count = queue.count(field);
    tile.ariaPressed = String(filter.phase === phase);
    tile.classList.toggle('none', !count);
    fill(tile, count, () => [el('strong', '', count?.toLocaleString() ?? '–'), ` ${phase}`]);
  });
}

/**
 * Lists one phase, or all again. The questions fold meanwhile, so that the list comes into view.
 * @param {string} phase
 */
function togglePhase(phase) {
  const wasChosen = shown?.filter.phase === phase;
  byId('questions-fold').toggleAttribute('open', wasChosen);
  shown?.search({ phase: wasChosen ? '' : phase });
}

/**
 * @param {Room} room
 * @param {string} me
 */
function showJobs(room, me) {
  const { found } = room.queue;
  const hadFocus = byId('job-table').contains(document.activeElement);
  rows = new Map(
    found.value?.jobs.map((job) => {
      const row = rows.get(job.id) ?? el('tr', '');
      fill(row, [job, room.queue.mayChange(job, me), room.queue.unfolded.has(job.id)], () => jobCells(room, job, me));
      return [job.id, row];
    }),
  );
  place(byId('job-rows'), [...rows.values()]);
  byId('job-table').ariaBusy = String(!found.isAnswered);
  if (hadFocus && document.activeElement === document.body) byId('job-table').focus({ preventScroll: true });
}

/**
 * @param {Room} room
 * @param {Job} job
 * @param {string} me
 */
function jobCells(room, job, me) {
  const link = routeLink(
    { room: room.info.room_id, job: job.id },
    el('code', 'name', job.service),
    ' ',
    el('bdi', '', job.key ?? shortId(job)),
  );
  const last = job.errors?.at(-1);
  const failure =
    job.phase === 'failed' || job.phase === 'delayed' ? (last ? `${last.code}: ${withoutFrames(last)}` : job.error) : undefined;
  const error = job.stuck ? `stuck: ${job.stuck}` : failure;
  const note = error ? el('bdi', 'note problem', error) : job.phase === 'running' && el('bdi', 'note hint', job.progress);
  const wait = job.waits_for && el('span', 'note hint caution', ...waitWords(job));
  const origin =
    job.parent && el('span', 'hint', ' child of ', routeLink({ room: room.info.room_id, job: job.parent }, shortId({ id: job.parent })));
  const event = job.ended_at ? 'ended ' : job.due_at ? 'due ' : 'submitted ';
  return [
    el('td', '', phasePill(job)),
    el('td', '', link, origin, wait || note, ...foldedChildren(room, job)),
    el('td', 'wide hint', `${job.attempts} of ${job.max_attempts}`),
    el('td', 'wide hint', event, moment(job.ended_at ?? job.due_at ?? job.submitted_at)),
    el('td', 'right', jobActions(room, job, me, byId('job-refusal'))[0]),
  ];
}

/** @param {Queue} queue */
function showPager({ found, filter, stats }) {
  const { jobs = [], more = false, partial = false, depth = 0 } = found.value ?? {};
  const { offset } = filter;
  const none = stats.value?.services.length === 0 ? 'No jobs yet. Press New job to submit one.' : 'No jobs found.';
  const range = jobs.length > 0 ? `Jobs ${offset + 1} to ${offset + jobs.length}.` : offset > 0 ? 'No further jobs.' : none;
  const limit = partial ? ` Only the last ${counted(depth, 'done or cancelled job')} were searched.` : '';
  const words = !found.isAnswered ? 'Searching…' : found.value ? range + limit : '';
  fill(byId('job-range'), words, () => [words]);
  byId('jobs-deeper').hidden = !partial || depth >= DEPTHS.most || !found.isAnswered;
  byId('jobs-previous').ariaDisabled = String(offset === 0);
  byId('jobs-next').ariaDisabled = String(!more || !found.isAnswered);
}

/** @param {Schedule} schedule */
function scheduleRow({ name, service, cron, zone, next_at }) {
  return el(
    'tr',
    '',
    el('td', '', el('bdi', 'name', name), el('code', 'note hint', service)),
    el('td', '', el('code', '', cron), el('span', 'note hint', zone)),
    el('td', 'right', moment(next_at)),
  );
}

phases.append(new Option('All states', ''), ...COUNTS.map(([phase]) => new Option(phase)));
search.addEventListener('input', () => shown?.search({ text: search.value }));
services.addEventListener('change', () => shown?.search({ service: services.value }));
phases.addEventListener('change', () => shown?.search({ phase: phases.value }));
byId('jobs-deeper').addEventListener('click', () => shown?.search({ ...shown.filter, depth: DEPTHS.most }));
for (const [id, step] of Object.entries({ 'jobs-previous': -PAGE_JOBS, 'jobs-next': PAGE_JOBS })) {
  byId(id).addEventListener('click', () => {
    if (byId(id).ariaDisabled !== 'true') shown?.search({ ...shown.filter, offset: Math.max(0, shown.filter.offset + step) });
  });
}
