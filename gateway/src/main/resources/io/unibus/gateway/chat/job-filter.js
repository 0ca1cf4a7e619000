// The filters of a queue's jobs: as the page's address has them, as the gateway takes them, and in words.

import { revealed } from './exact-text.js';

/** @typedef {Partial<Record<(typeof FILTER_NAMES)[number], string>>} Filter has no empty values */
/** @typedef {'retry' | 'forget' | 'cancel' | 'run-now'} Change */

/** The name `q` stands for an id or a key, and `failure` for the error of a group of failures. */
export const FILTER_NAMES = /** @type {const} */ ([
  'q',
  'state',
  'service',
  'tenant',
  'tag',
  'group',
  'error',
  'since',
  'until',
  'failure',
]);

/** @type {Map<string, { label?: string, phases: string[], trouble?: string, changes: Change[] }>} */
export const STATES = new Map([
  ['failed', { phases: ['failed'], changes: ['retry', 'forget'] }],
  ['undo-failed', { label: 'undo failed', phases: ['failed'], trouble: 'undo-failed', changes: ['retry', 'forget'] }],
  ['retrying', { phases: ['waiting', 'delayed'], trouble: 'retrying', changes: ['run-now', 'cancel'] }],
  ['stuck', { phases: ['waiting', 'delayed'], trouble: 'stuck', changes: ['cancel'] }],
  ['running', { phases: ['running'], changes: ['cancel'] }],
  ['waiting', { phases: ['waiting'], changes: ['cancel'] }],
  ['delayed', { phases: ['delayed'], changes: ['run-now', 'cancel'] }],
  ['done', { phases: ['done'], changes: [] }],
  ['cancelled', { phases: ['cancelled'], changes: [] }],
]);

/** @type {Record<string, number>} */
const UNIT_MILLIS = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };
/** The form of ISO 8601, which is the other one once its P and T are gone. */
const ISO_AGE = /^P((?:\d+[WD])*)(?:T((?:\d+[HMS])+))?$/i;

/**
 * @param {(name: keyof Filter) => string | null | undefined} read
 * @returns {Filter}
 */
export function filterOf(read) {
  return Object.fromEntries(FILTER_NAMES.map((name) => [name, read(name)]).filter(([, value]) => value));
}

/**
 * Returns the changes that the page offers for many jobs. Without a state, those are for the failed ones.
 * @param {Filter} filter
 */
export const changesFor = ({ state = 'failed' }) => STATES.get(state)?.changes ?? [];

/**
 * Returns the params for the gateway. A filter that cannot be read throws, since a change would reach too many jobs without it.
 * @param {Filter} filter
 */
export function paramsOf({ q, state, tag, since, until, ...plain }) {
  const { phases, trouble } = STATES.get(state ?? '') ?? {};
  if (state && !phases) throw new Error(`There is no state ${state}. Choose one from the list.`);
  return {
    ...plain,
    id_or_key: q,
    phases,
    trouble,
    tags: tag && tagsOf(tag),
    since: since && timeOf(since),
    until: until && timeOf(until),
  };
}

/** @param {string} text */
function tagsOf(text) {
  const [, name, value] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
  if (!name) throw new Error('Write a tag as its name and its value, like order=4711.');
  return { [name]: value };
}

/** @param {string} text an age, or a date with an optional time, which is in the browser's zone unless it has an offset */
function timeOf(text) {
  const age = text.replace(ISO_AGE, (_, days, rest = '') => `${days}${rest}`.toLowerCase());
  if (/^(\d{1,6} ?[smhdw])+$/.test(age)) {
    const parts = Array.from(age.matchAll(/(\d+) ?(.)/g), ([, amount, unit = '']) => Number(amount) * (UNIT_MILLIS[unit] ?? 0));
    const start = parts.reduce((time, part) => time - part, Date.now());
    return new Date(Math.max(0, start)).toISOString();
  }
  const [, day = '', clock = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d\S*))?$/.exec(text) ?? [];
  const time = new Date(`${day}T${clock}`).toJSON();
  if (time && new Date(day).toJSON()?.startsWith(day)) return time; // a browser takes 02-30 for a day in March
  throw new Error(`“${text}” is no time. Write an age like 15m, 2h or 7d, or a time like 2030-01-31 09:00.`);
}

/**
 * Returns a noun such as "failed job".
 * @param {Filter} filter
 */
export const nounOf = ({ state = 'failed' }) => (state === 'undo-failed' ? 'job' : `${state} job`);

/**
 * Returns what follows that noun, such as " of mail with the tenant acme".
 * @param {Filter} filter
 */
export function restrictionOf({ q, state, service, tenant, tag, group, error, since, until, failure }) {
  /** @type {(text: string) => string} */
  const when = (text) => (text.includes('-') ? text : `${text} ago`);
  const traits = [
    state === 'undo-failed' && 'a failed undo',
    q && `the id or key ${q}`,
    failure && `the last error ${failure}`,
    error && `“${error}” in an error`,
    tenant && `the tenant ${tenant}`,
    tag && `the tag ${tag}`,
    group && `the group ${group}`,
  ].filter((trait) => typeof trait === 'string');
  const parts = [
    service && ` of ${service}`,
    traits.length > 0 && ` with ${new Intl.ListFormat('en').format(traits)}`,
    since && ` since ${when(since)}`,
    until && ` before ${when(until)}`,
  ];
  return revealed(parts.filter(Boolean).join(''));
}
