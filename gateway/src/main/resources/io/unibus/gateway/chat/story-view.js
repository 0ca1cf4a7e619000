// Draws the story of a job as a timeline.

import { button, byId, counted, el, fill, place } from './dom.js';
import { eventRow } from './story-row.js';

/** @import { Room } from './room.js' */
/** @import { Job, StoryEvent } from './types.js' */

/** A long run of steps and children shows this many at each end, so that it does not bury a question or a failure. */
const RUN_ENDS = 3;
const LEAST_FOLDED = 5;

/** @type {Map<string, HTMLElement>} rows are kept, so that a new event closes no value */
let rows = new Map();
/** @type {StoryEvent[] | undefined} */
let drawn;
let unfoldedJob = '';

/**
 * @param {Room} room
 * @param {Job | undefined} job
 */
export function showStory(room, job) {
  const { value, problem } = room.queue.story;
  const { story, story_missing: missing } = (job && value?.id === job.id && value) || {};
  byId('job-story').hidden = !job;
  fill(byId('story-note'), [problem, missing], () => [
    problem ? el('p', 'problem', `The timeline is not up to date: ${problem}`) : !story && el('p', 'hint', 'Loading…'),
    missing ? el('p', 'hint caution', `The queue has dropped the details of ${counted(missing, 'event')}.`) : false,
  ]);
  if (story !== drawn) draw(room, job?.id ?? '', story ?? []);
  drawn = story;
}

/**
 * @param {Room} room
 * @param {string} id
 * @param {StoryEvent[]} story
 */
function draw(room, id, story) {
  const before = rows;
  rows = new Map();
  const entries = story.map((event, index) => {
    const content = JSON.stringify([id, event]);
    const key = rows.has(content) ? content + index : content;
    const row = before.get(key) ?? eventRow(room, id, event);
    rows.set(key, row);
    return { event, row };
  });
  showGaps(entries);
  /** @param {HTMLElement | undefined} first */
  const unfold = (first) => {
    unfoldedJob = id;
    draw(room, id, story);
    first?.querySelector('summary')?.focus({ preventScroll: true });
  };
  place(byId('story'), unfoldedJob === id ? [...rows.values()] : runsOf(entries).flatMap((run) => folded(run, unfold)));
}

/**
 * Groups the routine events that follow each other. Any other event is a run of its own.
 * @param {{ event: StoryEvent, row: HTMLElement }[]} entries
 */
function runsOf(entries) {
  /** @type {HTMLElement[][]} */
  const runs = [[]];
  for (const { event, row } of entries) {
    const isRoutine = ['step', 'undo', 'sleep', 'child'].includes(event.kind) && event.outcome !== 'failed' && !row.querySelector('[open]');
    if (isRoutine) runs.at(-1)?.push(row);
    else runs.push([row], []);
  }
  return runs;
}

/**
 * @param {HTMLElement[]} run
 * @param {(first: HTMLElement | undefined) => void} unfold
 */
function folded(run, unfold) {
  const middle = run.slice(RUN_ENDS, -RUN_ENDS);
  if (middle.length < LEAST_FOLDED) return run;
  const more = button('link', `Show ${middle.length.toLocaleString()} more`, () => unfold(middle[0]));
  return [...run.slice(0, RUN_ENDS), el('li', 'more', more), ...run.slice(-RUN_ENDS)];
}

/**
 * Draws the time since the event before. The log has only the end of a step, and by its writer's clock, which may be behind another's.
 * @param {{ event: StoryEvent, row: HTMLElement }[]} entries
 */
function showGaps(entries) {
  const timed = entries.map(({ event, row }) => ({ at: Date.parse(event.at ?? ''), row })).filter(({ at }) => !Number.isNaN(at));
  const start = Math.min(...timed.map(({ at }) => at));
  const length = Math.max(1, ...timed.map(({ at }) => at - start));
  timed.forEach(({ at, row }, index) => {
    const previous = timed[index - 1]?.at ?? Infinity;
    const from = Math.min(previous, at);
    row.style.setProperty('--from', `${(100 * (from - start)) / length}%`);
    row.style.setProperty('--length', `${(100 * (at - from)) / length}%`);
    row.querySelector('.gap')?.replaceChildren(previous <= at ? `+${durationOf(at - from)}` : '');
  });
}

/** @param {number} millis */
function durationOf(millis) {
  const [unit, size] = Object.entries({ d: 86_400_000, h: 3_600_000, min: 60_000, s: 1_000 }).find(([, each]) => millis >= each) ?? [
    'ms',
    1,
  ];
  return `${(millis / size).toLocaleString(undefined, { maximumFractionDigits: millis < 10 * size ? 1 : 0 })} ${unit}`;
}
