// Small charts of GET /console/activity.
import { html, svg } from './dom.js';
import { rounded, size } from './format.js';
import { heading, quiet } from './parts.js';

/**
 * @typedef {{time: string, seconds: number, requests: number, refusals: number, messages_in?: number, messages_out?: number,
 *   bytes_in?: number, bytes_out?: number, connections?: number}} Sample
 */
/** @typedef {{node: string, now: string, interval_seconds: number, window_seconds: number, samples: Sample[]}} Activity */
/** @typedef {{title: string, unit: string, format: (value: number) => string, read: (sample: Sample) => number}} Chart */

const WIDTH = 900;
const HEIGHT = 100;

/** @type {(sample: Sample, ...counts: (number | undefined)[]) => number} */
const rate = (sample, ...counts) => counts.map(Number).reduce((sum, count) => sum + count) / sample.seconds;

/**
 * A chart reads NaN from a sample that lacks its figure.
 *
 * @type {Chart[]}
 */
const CHARTS = [
  { title: 'Frames, in and out', unit: '/s', format: rounded, read: (one) => rate(one, one.messages_in, one.messages_out) },
  { title: 'Bytes, in and out', unit: '/s', format: size, read: (one) => rate(one, one.bytes_in, one.bytes_out) },
  { title: 'Connections', unit: '', format: rounded, read: (one) => Number(one.connections) },
  { title: 'Requests', unit: '/s', format: rounded, read: (one) => rate(one, one.requests) },
  { title: 'Refusals', unit: '/s', format: rounded, read: (one) => rate(one, one.refusals) },
];

/** @param {Activity} answer */
export function activityCard(answer) {
  // The charts of a young node begin with its first sample, not with a long void.
  const minutes = Math.ceil((Date.parse(answer.now) - Date.parse(answer.samples[0]?.time ?? answer.now)) / 60_000);
  const activity = { ...answer, window_seconds: Math.min(60 * Math.max(minutes, 2), answer.window_seconds) };
  return [
    heading('Activity', `on ${activity.node}, in the last ${activity.window_seconds / 60} minutes`),
    html('div', { class: 'charts' }, ...CHARTS.map((chart) => figure(chart, activity))),
  ];
}

/** @type {(chart: Chart, activity: Activity) => Element} */
function figure({ title, unit, format, read }, activity) {
  const values = activity.samples.map(read);
  const latest = values.at(-1) ?? Number.NaN;
  const peak = Math.max(0, ...values.filter(Number.isFinite));
  const lines = stretches(activity, values, peak || 1);
  const areas = lines.map((points) => `M${points[0]?.[0]},${HEIGHT}L${points.join(' ')}V${HEIGHT}Z`);
  return html(
    'figure',
    {},
    html('figcaption', { class: 'quiet' }, title),
    html('p', {}, html('b', {}, Number.isFinite(latest) ? format(latest) : '–'), quiet(unit), html('small', {}, ` peak ${format(peak)}`)),
    svg(
      'svg',
      { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
      svg('path', { class: 'area', d: areas.join('') }),
      svg('path', { class: 'line', d: lines.map((points) => `M${points.join(' ')}h0`).join('') }),
    ),
  );
}

/**
 * Returns the points of a chart in runs, which end where a figure or a sample is missing.
 *
 * @type {(activity: Activity, values: number[], top: number) => number[][][]}
 */
function stretches({ samples, now, window_seconds: window, interval_seconds: interval }, values, top) {
  /** @type {number[][][]} */
  const runs = [];
  let previous = Number.POSITIVE_INFINITY;
  for (const [index, sample] of samples.entries()) {
    const age = (Date.parse(now) - Date.parse(sample.time)) / 1000;
    const value = values[index] ?? Number.NaN;
    if (Number.isFinite(value) && age <= window) {
      if (previous - age > 1.9 * interval) {
        runs.push([]);
      }
      runs.at(-1)?.push([Math.round(WIDTH * (1 - age / window)), Math.round(HEIGHT * (1 - value / top))]);
      previous = age;
    }
  }
  return runs;
}
