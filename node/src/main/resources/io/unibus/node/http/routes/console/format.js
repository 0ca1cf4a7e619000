// Numbers, sizes and times as the page writes them.

const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });
const CLOCK = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium' });
const DAY = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium' });
const SIZES = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** @type {(value: number) => string} */
export const number = (value) => WHOLE.format(value);

/** @type {(value: number) => string} */
export const rounded = (value) => SHORT.format(value);

/** @type {(count: number, one: string, many?: string) => string} */
export const counted = (count, one, many = `${one}s`) => `${number(count)} ${count === 1 ? one : many}`;

/** @param {number} bytes */
export function size(bytes) {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), SIZES.length - 1);
  const value = bytes / 1024 ** power;
  return `${value < 100 && power > 0 ? rounded(value) : number(value)} ${SIZES[power]}`;
}

/** @param {number} seconds */
export function duration(seconds) {
  if (seconds < 60) {
    return 'less than a minute';
  }
  if (seconds < 2 * 3600) {
    return counted(Math.floor(seconds / 60), 'minute');
  }
  return seconds < 2 * 86400 ? counted(Math.floor(seconds / 3600), 'hour') : counted(Math.floor(seconds / 86400), 'day');
}

/** @type {(time: string) => string} */
export const day = (time) => DAY.format(new Date(time));

/**
 * Returns the time of day, after the date unless that is today.
 *
 * @param {string | number} time
 */
export function moment(time) {
  const date = new Date(time);
  return date.toDateString() === new Date().toDateString() ? CLOCK.format(date) : `${DAY.format(date)}, ${CLOCK.format(date)}`;
}

/** @type {(text: string, most: number) => string} */
export const shortened = (text, most) => (text.length > most ? `${text.slice(0, most - 1)}…` : text);
