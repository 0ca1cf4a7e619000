// Says why jobs do not start, what fills a queue, and how far back it reaches.

import { byId, counted, el, fill, moment, routeLink } from './dom.js';
import { revealed } from './exact-text.js';
import { mayHaveObstacle } from './queue.js';

/** @import { Room } from './room.js' */
/** @import { Job, Obstacle, RoomInfo, SpaceUse } from './types.js' */

const MAX_LISTED = 3;
const NEARLY_FULL_PERCENT = 80;

/** @param {Obstacle} obstacle */
const sentenceOf = ({ text }) => `${revealed(text.charAt(0).toUpperCase() + text.slice(1))}.`;

/**
 * @param {Room} room
 * @param {Job | undefined} job
 */
export function showObstacle({ queue, info }, job) {
  const { value, problem } = mayHaveObstacle(job) && queue.obstacle.isAnswered ? queue.obstacle : {};
  const obstacle = value?.obstacle;
  fill(byId('job-obstacle'), [obstacle, problem], () => {
    if (problem) return [el('p', 'problem', `The reason for the wait could not be read: ${problem}`)];
    if (!obstacle) return [];
    const ahead = obstacle.ahead && routeLink({ room: info.room_id, job: obstacle.ahead }, 'Open the job ahead');
    const advice = obstacle.kind === 'no-worker' && 'Start a worker, or check the name of the service.';
    return [el('div', 'banner', el('p', 'name', 'Why this job waits'), el('p', '', sentenceOf(obstacle), ' ', ahead, advice))];
  });
}

/**
 * Only a missing worker gets a banner, as a pause does. The other obstacles come and go in a healthy queue, and would keep moving the questions.
 * @param {Room} room
 */
export function showHealth({ queue: { health, stats, filter }, info }) {
  const isChosen = (/** @type {{ service: string }} */ { service }) => !filter.service || service === filter.service;
  const { loads = [], space = [], ended_since: since } = health.value ?? {};
  const obstacles = loads.filter(isChosen).flatMap(({ service, obstacle }) => (obstacle ? { service, ...obstacle } : []));
  const unserved = obstacles.filter(({ kind }) => kind === 'no-worker');
  const halts = unserved.map(sentenceOf);
  fill(byId('unserved'), halts, () => [halts.length > 0 && el('div', 'banner', ...firstLines(halts))]);

  const others = obstacles
    .filter(({ kind }) => kind !== 'no-worker' && kind !== 'paused')
    .map((each) => `Jobs of ${each.service} wait. ${sentenceOf(each)}`);
  const oldest = stats.value?.services
    .filter(isChosen)
    .flatMap((service) => service.oldest_waiting_at ?? [])
    .sort()[0];
  const percent = stats.value && Math.floor(stats.value.fullness * 100);
  const holders = space.filter(({ share }) => share >= 0.01).map(shareOf);
  const fullness = `The queue is ${percent} % full${holders.length > 0 ? `: ${holders.slice(0, MAX_LISTED).join(', ')}` : ''}. `;
  const reach = health.value && (since ? ['Ended jobs reach back to ', moment(since), '.'] : ['No ended job has been dropped yet.']);
  const resize = (percent ?? 0) >= NEARLY_FULL_PERCENT && resizeCommand(info);
  const warnings = stats.value?.retention.warnings ?? [];
  fill(byId('backlog'), [fullness, Boolean(reach), since, oldest, others, resize, warnings], () => [
    percent !== undefined && el('p', '', el('span', resize ? 'caution' : '', fullness), ...(reach ?? [])),
    resize && el('p', '', 'To make more space, let an owner run ', el('code', '', resize), '.'),
    ...warnings.map((warning) => el('p', 'caution', warning.replaceAll('`', ''))),
    oldest && el('p', '', 'The oldest waiting job dates from ', moment(oldest), '.'),
    ...firstLines(others),
  ]);
}

/**
 * Returns the command that doubles a queue. A small queue has the counts of one with 8 MiB.
 * @param {RoomInfo} info
 */
function resizeCommand({ subject, history }) {
  return `unibus room resize ${subject} --history-bytes ${2 * Math.max(8, Math.ceil((history?.max_bytes ?? 0) / 2 ** 20))}M`;
}

/** @param {string[]} lines one for each service */
function firstLines(lines) {
  const rest = lines.length > MAX_LISTED ? [`Run unibus job stats to see ${counted(lines.length - MAX_LISTED, 'more service')}.`] : [];
  return [...lines.slice(0, MAX_LISTED), ...rest].map((line) => el('p', '', line));
}

/** @param {SpaceUse} use */
function shareOf({ holder, service, count, share }) {
  return `${Math.floor(share * 100)} % for ${service ? `${counted(count, `${holder} job`)} of ${service}` : holder}`;
}
