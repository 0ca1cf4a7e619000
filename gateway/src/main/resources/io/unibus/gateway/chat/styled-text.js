// Gives bold text, code and addresses a style. A Markdown parser would drop and move characters, so this only cuts the text into parts.

import { el } from './dom.js';

/**
 * @typedef {object} Spelling how the characters of each part are drawn
 * @property {(part: string, around?: { before: string, after: string }) => Node | string} words
 * @property {(code: string) => Node} code
 */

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
/** In a longer text, the search for the ends of open fences could stall the page. */
const MAX_CHARACTERS = 20_000;

/**
 * Returns a paragraph that has all characters of the text, in their order.
 * @param {string} classes
 * @param {string} text
 * @param {Spelling} spelling
 */
export function styledText(classes, text, spelling) {
  const body = Object.assign(el('p', `styled ${classes}`), { dir: 'auto' });
  /** @type {(from: number, to: number) => Node | string} */
  const plain = (from, to) => spelling.words(text.slice(from, to), { before: text[from - 1] ?? '\n', after: text[to] ?? '\n' });
  let done = 0;
  for (const { 0: part, index, groups = {} } of text.length > MAX_CHARACTERS ? [] : text.matchAll(STYLED)) {
    body.append(plain(done, index), ...styled(part, groups, spelling));
    done = index + part.length;
  }
  body.append(plain(done, text.length));
  return body;
}

/**
 * @param {string} part
 * @param {Record<string, string | undefined>} kind
 * @param {Spelling} spelling
 */
function styled(part, { fence, row, code, strong }, spelling) {
  /** @type {(length: number, style: (inner: string) => Node) => Node[]} */
  const betweenMarks = (length, style) => [
    el('span', 'mark', part.slice(0, length)),
    style(part.slice(length, -length)),
    el('span', 'mark', part.slice(-length)),
  ];
  if (fence) return betweenMarks(3, spelling.code);
  if (code) return betweenMarks(1, spelling.code);
  if (strong) return betweenMarks(2, (inner) => el('strong', '', spelling.words(inner)));
  return [row ? el('span', 'row', spelling.words(part)) : (link(part) ?? spelling.words(part))];
}

/**
 * Returns a link only if it leads exactly where it seems to.
 * @param {string} address
 */
function link(address) {
  const url = URL.canParse(address) && new URL(address);
  if (!url || url.username || url.password || ![address, `${address}/`].includes(url.href)) return undefined;
  return Object.assign(el('a', '', address), { href: url.href, dir: 'ltr', target: '_blank', rel: 'noopener noreferrer' });
}
