// The small parts of the console's cards and tables.
/** @import { Attributes, Child } from './dom.js' */
import { html, svg } from './dom.js';

/** @typedef {'good' | 'warning' | 'critical' | 'neutral'} Tone */

/** The signs of the tones, so that colour is never the only one. */
const SIGNS = { good: 'M4.8 8.3l2.2 2.2 4.2-4.6', warning: 'M8 4.6v4M8 11.3v.1', critical: 'M5.5 5.5l5 5m0-5l-5 5', neutral: 'M5.2 8h5.6' };

/** @type {(tone: Tone, place?: Attributes) => Element} */
export const sign = (tone, place = {}) =>
  svg(
    'svg',
    { class: `sign ${tone}`, viewBox: '0 0 16 16', width: 16, height: 16, 'aria-hidden': 'true', ...place },
    svg('circle', { cx: 8, cy: 8, r: 8 }),
    svg('path', { d: SIGNS[tone] }),
  );

/** @type {(tone: Tone, text: string) => Element} */
export const state = (tone, text) => html('span', { class: `state ${tone}` }, sign(tone), text);

/** @type {(text: string) => Element} */
export const quiet = (text) => html('span', { class: 'quiet' }, text);

/** @type {(title: string, note?: string) => Element} */
export const heading = (title, note) => html('div', { class: 'heading' }, html('h2', {}, title), note && quiet(note));

/** @type {(used: number, limit: number) => Element} */
export const meter = (used, limit) => html('progress', { value: used, max: Math.max(limit, 1), 'aria-hidden': 'true' });

/** @type {(terms: [string, ...Child[]][]) => Element} */
export const definitions = (terms) =>
  html('dl', {}, ...terms.map(([term, ...value]) => html('div', { 'data-key': term }, html('dt', {}, term), html('dd', {}, ...value))));
