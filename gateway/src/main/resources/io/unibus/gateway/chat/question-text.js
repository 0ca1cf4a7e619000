// Shows words that a model may have written, and on which a person decides. A Markdown parser would drop and move characters,
// so this only cuts the text into parts, and gives each part a style.

import { el } from './dom.js';
import { exactText } from './exact-text.js';

const STYLED = new RegExp(
  [
    /(?<fence>^```[^`\n]*\n[\s\S]*?^```$)/,
    /(?<row>^\|.*\|$)/,
    /(?<code>(?<!`)`[^`\n]+`(?!`))/,
    /(?<strong>(?<![^\s(])\*\*(?=[\p{L}\p{N}\p{Sc}])[^*\n]+(?<![\s/\\])\*\*(?=[.,:;!?)]*(?!\S)))/u,
    /(?<address>\bhttps?:\/\/[^\s<>()"'`]*[^\s<>()"'`.,:;!?])/,
  ]
    .map((pattern) => pattern.source)
    .join('|'),
  'gmu',
);
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/**
 * Returns whether the browser may draw the parts of a number or a command in another order than they have.
 * @param {string} text
 */
export const mixesDirections = (text) => RIGHT_TO_LEFT.test(text) && /[A-Za-z0-9]/.test(text);

/**
 * Returns a text strictly from left to right, with a sign on each space.
 * @param {string} text
 */
export const asTyped = (text) => el('span', 'exact typed', exactText(text, { marksEachSpace: true }));

/** @param {string} text */
export function wordingOf(text) {
  const body = Object.assign(el('p', 'exact'), { dir: 'auto' });
  /** @type {(from: number, to: number) => Node} */
  const plain = (from, to) => exactText(text.slice(from, to), { before: text[from - 1] ?? '\n', after: text[to] ?? '\n' });
  let done = 0;
  for (const { 0: part, index, groups = {} } of text.matchAll(STYLED)) {
    body.append(plain(done, index), ...styled(part, groups));
    done = index + part.length;
  }
  body.append(plain(done, text.length));
  return body;
}

/**
 * @param {string} part
 * @param {Record<string, string | undefined>} kind
 */
function styled(part, { fence, row, code, strong }) {
  /** @type {(length: number, style: (inner: string) => Node) => Node[]} */
  const betweenMarks = (length, style) => [
    el('span', 'mark', part.slice(0, length)),
    style(part.slice(length, -length)),
    el('span', 'mark', part.slice(-length)),
  ];
  if (fence) return betweenMarks(3, asTyped);
  if (code) return betweenMarks(1, asTyped);
  if (strong) return betweenMarks(2, (inner) => el('strong', '', exactText(inner)));
  return [row ? el('span', 'row', exactText(part)) : link(part)];
}

/**
 * Returns a link only if it leads exactly where it seems to.
 * @param {string} address
 */
function link(address) {
  const url = URL.canParse(address) && new URL(address);
  if (!url || url.username || url.password || ![address, `${address}/`].includes(url.href)) return exactText(address);
  return Object.assign(el('a', '', address), { href: url.href, dir: 'ltr', target: '_blank', rel: 'noopener noreferrer' });
}
