// Reads durations as the commands spell them.

const UNITS: [RegExp, number][] = [
  [/^(ms|msec|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
];
const PART = /(\d{1,9}(?:\.\d{1,9})?) *([a-z]+) */g;
const ISO = /^p((?:[\d.]+[wd])*)(?:t((?:[\d.]+[hms])+))?$/;

/** Returns the milliseconds of a text such as `90s`, `1h30m`, `1.5h` or `PT5M`. */
export function millisOf(option: string, text: unknown): number {
  // `M` may mean months.
  const typed = typeof text === 'string' && !/^[^Pp]*\d *M *$/.test(text) ? text.trim().toLowerCase() : '';
  const spelling = typed.replace(ISO, '$1$2');
  const parts = Array.from(spelling.matchAll(PART), ([, count, unit = '']) => Number(count) * unitOf(unit));
  const total = parts.reduce((sum, part) => sum + part, 0);
  if (parts.length > 0 && spelling.replace(PART, '') === '' && !Number.isNaN(total)) return Math.round(total);
  throw new TypeError(`The option ${option} takes a time with its unit, such as '90s', '24h' or '7d', not ${JSON.stringify(text)}`);
}

function unitOf(word: string): number {
  return UNITS.find(([names]) => names.test(word))?.[1] ?? Number.NaN;
}
