// Shows a queue: counts, chart, one page of jobs, and schedules.

import { showBulkActions } from './bulk-actions.js';
import { button, byId, counted, el, fill, moment, place, routeLink } from './dom.js';
import { revealed } from './exact-text.js';
import { showFailures } from './failure-view.js';
import { showFilters } from './filter-view.js';
import { foldedChildren, waitWords } from './flow-view.js';
import { attemptsOf, jobActions, labelLinks, phasePill, shortId } from './job-view.js';
import { showPauses } from './pause-view.js';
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
    rows.clear();
    byId('questions-fold').toggleAttribute('open', true);
    byId('job-refusal').textContent = '';
  }
  shown = queue;
  const searches = queue.found.value ? [queue.found, queue.preview] : []; // the filters show why a search has no result
  const polls = [queue.stats, ...searches, queue.chart, queue.schedules, queue.health, room.questions.poll];
  const problem = polls.find((poll) => poll.problem)?.problem;
  fill(byId('queue-problem'), problem, () => [problem && `This view is not up to date: ${problem}`]);
  showCounts(queue);
  showPauses(room);
  showHealth(room);
  showFilters(queue);
  showFailures(queue);
  showBulkActions(queue);
  fill(byId('chart'), queue.chart.value, () => (queue.chart.value ? chart(queue.chart.value.endings) : []));
  showJobs(room, me);
  showPager(queue);
  const schedules = queue.schedules.value?.schedules ?? [];
  byId('schedules-section').hidden = schedules.length === 0;
  fill(byId('schedules-count'), schedules.length, () => [counted(schedules.length, 'schedule')]);
  fill(byId('schedules'), [room.info.room_id, schedules], () => schedules.map((schedule) => scheduleRow(queue, schedule)));
}

/** @param {Queue} queue */
function showCounts(queue) {
  COUNTS.forEach(([phase, field], index) => {
    const tile = byId('counts').children[index] ?? byId('counts').appendChild(button(phase, '', () => togglePhase(phase)));
    const count = queue.count(field);
    tile.ariaPressed = String(queue.filter.state === phase);
    tile.classList.toggle('none', !count);
    fill(tile, count, () => [el('strong', '', count?.toLocaleString() ?? '–'), ` ${phase}`]);
  });
}

/**
 * Lists one phase, or all again. The questions fold meanwhile, so that the list comes into view.
 * @param {string} phase
 */
function togglePhase(phase) {
  const wasChosen = shown?.filter.state === phase;
  byId('questions-fold').toggleAttribute('open', wasChosen);
  shown?.search({ state: wasChosen ? '' : phase, failure: '' });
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
  const hasFailed = ['failed', 'delayed', 'waiting'].includes(job.phase ?? '');
  const error = job.stuck ? `stuck: ${job.stuck}` : hasFailed && (job.last_error ?? job.error);
  const note = error ? el('bdi', 'note problem', revealed(error)) : job.phase === 'running' && el('bdi', 'note hint', job.progress);
  const wait = job.waits_for && el('span', 'note hint caution', ...waitWords(job));
  const origin =
    job.parent && el('span', 'hint', ' child of ', routeLink({ room: room.info.room_id, job: job.parent }, shortId({ id: job.parent })));
  const event = job.ended_at ? 'ended ' : job.due_at ? 'due ' : 'submitted ';
  return [
    el('td', '', phasePill(job)),
    el('td', '', link, origin, ...labelLinks(room, job), wait || note, ...foldedChildren(room, job)),
    el('td', 'wide hint', attemptsOf(job)),
    el('td', 'wide hint', event, moment(job.ended_at ?? job.due_at ?? job.submitted_at)),
    el('td', 'right', jobActions(room, job, me, byId('job-refusal'))[0]),
  ];
}

/** @param {Queue} queue */
function showPager({ found, passed, stats, health, isFiltered }) {
  const { jobs = [], next, loss } = (found.isAnswered && found.value) || {};
  const before = passed.reduce((sum, page) => sum + page.count, 0);
  const isEmpty = !isFiltered && stats.value?.services.length === 0;
  const none = passed.length > 0 ? 'No further jobs.' : isEmpty ? 'No jobs yet. Press New job to submit one.' : 'No jobs found.';
  const some =
    next || passed.length > 0 ? `Jobs ${before + 1} to ${before + jobs.length}, newest first.` : `${counted(jobs.length, 'job')}.`;
  const range = jobs.length > 0 ? some : next ? 'Only children so far.' : none;
  const words = !found.isAnswered ? 'Searching…' : found.value ? range : '';
  const reach = found.isAnswered && found.value && !next && !loss && health.value?.ended_since;
  fill(byId('job-range'), [words, reach], () => [words, ...(reach ? [' Ended jobs reach back to ', moment(reach), '.'] : [])]);
  fill(byId('job-loss'), loss, () => [
    loss && el('p', 'banner', el('strong', '', 'This list may be incomplete. '), loss.replaceAll('`', '')),
  ]);
  byId('jobs-previous').ariaDisabled = String(passed.length === 0);
  byId('jobs-next').ariaDisabled = String(!next);
}

/**
 * @param {Queue} queue
 * @param {Schedule} schedule
 */
function scheduleRow(queue, { name, service, cron, zone, next_at }) {
  return el(
    'tr',
    '',
    el('td', '', el('bdi', 'name', name), el('code', 'note hint', routeLink(queue.routeOf({ service }), service))),
    el('td', '', el('code', '', cron), el('span', 'note hint', zone)),
    el('td', 'right', moment(next_at)),
  );
}

for (const direction of /** @type {const} */ (['previous', 'next'])) {
  byId(`jobs-${direction}`).addEventListener('click', () => {
    if (byId(`jobs-${direction}`).ariaDisabled !== 'true') shown?.turnPage(direction);
  });
}
