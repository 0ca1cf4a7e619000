// Shows one job of a queue, and what a member may do with it.

import { pieceOf } from './content.js';
import { contentView } from './content-view.js';
import { confirmAction } from './dialogs.js';
import { actionButton, button, byId, el, fill, moment, routeLink } from './dom.js';
import { revealed } from './exact-text.js';
import { allChildren, isAnswer } from './flow-view.js';
import { showOutput } from './output-view.js';
import { showObstacle } from './queue-health.js';
import { showWait } from './signal-form.js';
import { showStory } from './story-view.js';

/** @import { Child } from './dom.js' */
/** @import { Poll } from './poll.js' */
/** @import { Room } from './room.js' */
/** @import { Content, FailedAttempt, Job } from './types.js' */

/** The first line that a worker stores of a foreign exception, unless it is told otherwise. */
const CLASS_ONLY = /^(the handler has failed with )?[\w.$]+(\n|$)/;

const UNDO_WORDS = {
  undoing: 'A worker must undo its steps before it ends.',
  undone: 'Its steps are undone, and it never runs again.',
  failed: 'An undo has failed, so some steps are still in effect. Mend the cause, and retry the job to go on undoing.',
  skipped: 'It was cancelled by force, which skips all undos that have not run.',
};

/** @param {FailedAttempt | undefined} error */
export const withoutFrames = (error) => error?.message.replace(/\n {2}at .*/g, '') ?? '';

/** @param {{ id: string }} job */
export const shortId = (job) => job.id.slice(0, 8);

/** @param {Job} job */
export function phasePill(job) {
  const phase = job.phase ?? job.state;
  if (job.undo === 'failed') return el('span', 'pill alarm', 'undo failed');
  if (job.undo === 'undoing') return el('span', 'pill delayed', 'undoing');
  if (job.replaced_by) return el('span', `pill ${phase}`, 'replaced');
  return el('span', `pill ${phase}`, job.cancelling && phase === 'running' ? 'cancelling' : phase);
}

/** The limit that a job has until the policy of its first worker replaces it. */
const DEFAULT_ATTEMPTS = 5;

/**
 * Returns the number of the job's present or last attempt. The queue does not count one while its handler waits.
 * @param {Job} job
 */
export function attemptsOf({ attempts, max_attempts, retry_until, ended_at, waits_for, worker }) {
  const attempt = waits_for ? attempts + 1 : Math.max(attempts, worker ? 1 : 0);
  const isUndecided = attempt === 0 && max_attempts === DEFAULT_ATTEMPTS;
  const hasEndedEarly = ended_at && attempt < max_attempts; // a time may have bounded its attempts
  return retry_until || isUndecided || hasEndedEarly ? String(attempt) : `${attempt} of ${max_attempts}`;
}

/**
 * Returns the tenant and the tags of a job, each as a link to all jobs that have it.
 * @param {Room} room
 * @param {Pick<Job, 'tenant' | 'tags'>} job
 */
export function labelLinks({ queue }, { tenant, tags = {} }) {
  /** @type {(kind: 'tenant' | 'tag', text: string) => Child[]} */
  const link = (kind, text) => {
    const title = `All jobs with the ${kind} ${text}`;
    return [
      ' ',
      Object.assign(routeLink(queue.routeOf({ [kind]: text }), el('bdi', '', revealed(text))), { className: `label ${kind}-label`, title }),
    ];
  };
  return [...(tenant ? link('tenant', tenant) : []), ...Object.entries(tags).flatMap((tag) => link('tag', tag.join('=')))];
}

/**
 * Returns why a job lacks a button that a person may look for.
 * @param {Room} room
 * @param {Job} job
 * @param {string} me
 */
function lackOf({ queue }, job, me) {
  if (!queue.managed.value || ['done', 'cancelled'].includes(job.phase ?? 'done')) return '';
  if (!queue.mayChange(job, me)) {
    return `Only its submitter and the managers of its service can change this job. An owner grants manage:${job.service} with unibus room allow.`;
  }
  return job.phase === 'failed' && job.parent && !job.undo ? 'Only the retry of its root job repeats a child.' : '';
}

/**
 * Returns the buttons for a job, the most useful first. Only its submitter and the managers of its service get any.
 * @param {Room} room
 * @param {Job} job
 * @param {string} me
 * @param {HTMLElement} problem shows a refusal
 */
export function jobActions(room, job, me, problem) {
  if (!room.queue.mayChange(job, me)) return [];
  const name = job.key ?? shortId(job);
  /** @type {(verb: string, effect: string, action: () => Promise<void>) => HTMLElement} */
  const confirmed = (verb, effect, action) =>
    button('', verb, () => confirmAction(`${verb} the job ${name}?`, effect, `${verb} the job`, action), `${verb} ${name}`);
  if (job.phase === 'failed') {
    const retry = actionButton('', 'Retry', () => room.queue.change('retry', job.id), problem, `Retry ${name}`);
    const mayRetry = job.undo ? job.undo === 'failed' : !job.parent; // only the retry of its parent repeats a child
    return [
      ...(mayRetry ? [retry] : []),
      confirmed('Forget', 'The job and its errors are removed, and its key becomes free.', async () => {
        await room.queue.change('forget', job.id);
        room.queue.go(room.queue.filter);
      }),
    ];
  }
  const isHeldBack = job.phase === 'delayed' && !job.waits_for && !job.stuck;
  const runNow = isHeldBack ? [actionButton('', 'Run now', () => room.queue.change('run_now', job.id), problem, `Run ${name} now`)] : [];
  if (!['waiting', 'running'].includes(job.state) || job.cancelling || job.undo) return runNow;
  const effect = 'A running handler is told to stop, any children are cancelled, and any undos run. A cancelled job cannot be retried.';
  return [...runNow, confirmed('Cancel', effect, () => room.queue.change('cancel', job.id))];
}

/**
 * @param {Room} room
 * @param {string} id
 * @param {string} me
 */
export function showJob(room, id, me) {
  const { queue } = room;
  const job = queue.job.isAnswered ? queue.job.value : undefined;
  const problem = queue.job.isAnswered && (queue.job.problem || room.questions.poll.problem);
  const list = queue.routeOf(queue.filter);
  fill(byId('job-back'), list, () => [routeLink(list, queue.isFiltered ? '← Back to the search' : '← All jobs')]);
  fill(byId('job-problem'), [id, problem], () => [problem && `The job could not be read: ${problem}`]);
  const state = [job?.id, job?.phase, job?.cancelling, job?.undo, job?.waits_for, job?.stuck];
  fill(byId('job-title'), [state, problem], () =>
    job
      ? [el('code', '', job.service), ' ', el('bdi', '', job.key ?? shortId(job)), ' ', phasePill(job)]
      : [problem ? 'Job' : 'Loading the job…'],
  );
  const mayChange = job && queue.mayChange(job, me);
  fill(byId('job-actions'), [state, mayChange], () => (job ? jobActions(room, job, me, byId('job-problem')) : []));
  const lack = job && lackOf(room, job, me);
  fill(byId('job-lack'), lack, () => [lack]);
  const facts = job && { ...job, progress: undefined, steps: undefined, children: undefined };
  fill(byId('job-facts'), facts, () => (job ? factsOf(room, job) : []));
  const { errors = [], children = [], child_counts, progress } = job ?? {};
  const undo = job?.undo;
  fill(byId('job-undo'), undo, () => [undo && el('p', `banner undo-${undo}`, UNDO_WORDS[undo])]);
  showObstacle(room, job);
  showWait(room, job && isAnswer(job.awaited_signal, job) ? undefined : job, me);
  showOutput(queue.output);
  section('children', children.length > 0 && [state, children, child_counts], () => (job ? allChildren(room, job) : []));
  section('errors', errors.length > 0 && errors, () => [el('ul', '', ...errors.toReversed().map(errorRow)), detailsHint(errors)]);
  section('progress', progress, () => [el('bdi', '', progress)]);
  showStory(room, job);
  contentSection('content', room, job, queue.content);
  const headers = Object.entries((job && queue.content.isAnswered && queue.content.value?.headers) || {});
  section('headers', headers.length > 0 && headers, () => [el('dl', '', ...headers.map(fact))]);
  contentSection('result', room, job?.state === 'done' ? job : undefined, queue.result);
}

/**
 * @param {string} name
 * @param {unknown} state without it, the section is empty
 * @param {() => Child[]} build
 */
function section(name, state, build) {
  fill(byId(`job-${name}`), state, () => (state ? [el('h3', '', name), ...build()] : []));
}

/**
 * @param {'content' | 'result'} name
 * @param {Room} room
 * @param {Job | undefined} job
 * @param {Pick<Poll<object, Content>, 'isAnswered' | 'problem' | 'value'>} poll
 */
function contentSection(name, room, job, { isAnswered, problem, value }) {
  section(name, job && [job.id, isAnswered, problem], () => {
    if (!isAnswered || !value) return [el('p', 'hint', isAnswered ? `Not available: ${problem}` : 'Loading…')];
    if (!value.file && !value.text && !value.data) return [el('p', 'hint', 'Empty')];
    const piece = pieceOf(value);
    return [contentView(room, name === 'content' && 'text' in piece ? { ...piece, kind: 'code' } : piece)];
  });
}

/** @param {[string, Child]} entry */
function fact([name, value]) {
  return el('div', '', el('dt', 'hint', name), el('dd', '', value));
}

/**
 * @param {Room} room
 * @param {Job} job
 */
function factsOf(room, job) {
  const facts = {
    Attempts: attemptsOf(job),
    'Retried until': job.retry_until && moment(job.retry_until),
    Tenant: job.tenant && el('span', '', ...labelLinks(room, { tenant: job.tenant })),
    Tags: job.tags && el('span', '', ...labelLinks(room, { tags: job.tags })),
    Submitter: room.nameOf(job.submitter),
    Worker: job.worker && room.nameOf(job.worker),
    Error: job.phase === 'failed' && job.error,
    Stuck: job.stuck && el('bdi', '', job.stuck),
    'Cancelled by': job.cancelled_by && room.nameOf(job.cancelled_by),
    'Replaced by': job.replaced_by && routeLink({ room: room.info.room_id, job: job.replaced_by }, shortId({ id: job.replaced_by })),
    Submitted: moment(job.submitted_at),
    Due: job.due_at && moment(job.due_at),
    Ended: job.ended_at && moment(job.ended_at),
    Priority: Boolean(job.priority) && String(job.priority),
    Group: job.group && routeLink(room.queue.routeOf({ group: job.group }), el('bdi', '', revealed(job.group))),
    Schedule: job.schedule,
    Parent: job.parent && routeLink({ room: room.info.room_id, job: job.parent }, shortId({ id: job.parent })),
    Id: el('code', '', job.id),
  };
  return Object.entries(facts)
    .filter(([, value]) => value)
    .map(fact);
}

/** @param {FailedAttempt[]} errors */
function detailsHint(errors) {
  const last = errors.at(-1);
  if (last?.code !== 'failed' || !CLASS_ONLY.test(last.message)) return undefined;
  const options = [el('code', '', 'error_details=True'), ' (', el('code', '', 'errorDetails'), ' in TypeScript and Java).'];
  return el('p', 'hint', 'The worker’s log has the message. To show it to all members here, give the worker ', ...options);
}

/** @param {FailedAttempt} error */
function errorRow({ attempt, code, message, failed_at }) {
  const head = el('div', 'head', el('span', 'name', `Attempt ${attempt}`), el('code', 'problem', code), moment(failed_at));
  return el('li', '', head, el('p', 'source', message));
}
