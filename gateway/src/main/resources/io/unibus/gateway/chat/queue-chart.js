// Draws when the latest jobs of a queue ended.

import { counted, el, moment } from './dom.js';

/** @import { Ending } from './types.js' */

const BARS = 40;
/** @type {[number, string][]} the seconds that a bar can stand for */
const STEPS = [
  [1, 'second'],
  [5, '5 seconds'],
  [15, '15 seconds'],
  [60, 'minute'],
  [300, '5 minutes'],
  [900, '15 minutes'],
  [3_600, 'hour'],
  [21_600, '6 hours'],
  [86_400, 'day'],
];
const PHASES = ['failed', 'cancelled', 'done'];

/** @type {(endings: Ending[], phase: string) => number} */
const countOf = (endings, phase) => endings.filter((ending) => ending.phase === phase).length;
/** @param {Ending[]} endings */
const summaryOf = (endings) => PHASES.map((phase) => `${countOf(endings, phase)} ${phase}`).join(', ');

/**
 * @param {Ending[]} endings
 * @param {number} peak
 */
function bar(endings, peak) {
  const element = el('div', '');
  element.title = summaryOf(endings);
  for (const phase of PHASES.filter((each) => countOf(endings, each) > 0)) {
    element.appendChild(el('div', phase)).style.height = `${(100 * countOf(endings, phase)) / peak}%`;
  }
  return element;
}

/** @param {Ending[]} endings the latest first */
export function chart(endings) {
  const [latest, oldest] = [endings[0], endings.at(-1)];
  if (!latest || !oldest) return [el('p', 'hint', 'The queue has no ended jobs to chart.')];
  const [seconds, unit] = STEPS.find(([step]) => step * 1_000 * (BARS - 1) >= latest.at - oldest.at) ?? [604_800, 'week'];
  const slotOf = (/** @type {Ending} */ ending) => Math.floor(ending.at / 1_000 / seconds);
  const first = slotOf(latest) - BARS + 1;
  const slots = Array.from({ length: BARS }, (_, index) => endings.filter((ending) => slotOf(ending) === first + index));
  const peak = Math.max(...slots.map((slot) => slot.length));
  const bars = el('div', 'bars', ...slots.map((slot) => bar(slot, peak)));
  bars.role = 'img';
  bars.ariaLabel = summaryOf(slots.flat());
  const legend = el('span', 'legend', ...PHASES.map((phase) => el('span', phase, phase)));
  return [
    el('figcaption', 'hint', el('span', '', `The last ${counted(slots.flat().length, 'ended job')}, up to ${peak} per ${unit}`), legend),
    bars,
    el('div', 'axis', moment(first * seconds * 1_000), moment(latest.at)),
  ];
}
