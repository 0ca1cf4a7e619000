// Builds the elements of Markdown tokens. It makes no element that loads anything.

import { copyButton, el, scrollable } from './dom.js';
import { legible } from './exact-text.js';

/** @import { Cell, Token } from './markdown-parser.js' */

const SCHEMES = ['http:', 'https:', 'mailto:'];
/** The page itself has the first two levels. */
const HEADINGS = /** @type {const} */ (['h3', 'h4', 'h5']);
/** It would become an empty heading, quotation or list. */
const LONE_SIGN = /^\s*(#+|[>+*-])\s*$/;

/**
 * Marks within a word are no emphasis, as in 2*3*4 or __init__.py.
 * @param {Token[]} tokens
 */
function renderAll(tokens) {
  return tokens.map((token, index) => {
    if (token.type !== 'em' && token.type !== 'strong') return render(token);
    const isInWord = /[a-z0-9]/i.test(tokens[index - 1]?.raw.at(-1) ?? '') || /^\.?[a-z0-9]/i.test(tokens[index + 1]?.raw ?? '');
    return isInWord ? token.raw : render(token);
  });
}

/**
 * @param {Token} token
 * @returns {Node | string}
 */
export function render(token) {
  if (token.type !== 'text' && LONE_SIGN.test(token.raw)) return el('p', '', token.raw.trim());
  switch (token.type) {
    case 'paragraph':
      return el('p', '', ...renderAll(token.tokens));
    case 'heading':
      return el(HEADINGS[token.depth - 1] ?? 'h6', '', ...renderAll(token.tokens));
    case 'blockquote':
    case 'strong':
    case 'em':
      return el(token.type, '', ...renderAll(token.tokens));
    case 'del': // one tilde mostly means "about", or a home directory
      return token.raw.startsWith('~~') ? el('del', '', ...renderAll(token.tokens)) : el('span', '', '~', ...renderAll(token.tokens), '~');
    case 'hr':
    case 'br':
      return el(token.type, '');
    case 'code':
      return codeBlock(token.text, token.lang);
    case 'codespan':
      return el('code', '', token.text);
    case 'list':
      if (token.ordered) return el('ol', '', ...token.items.map(numberedItem));
      return el('ul', '', ...token.items.map((item) => el('li', '', ...renderAll(item.tokens))));
    case 'checkbox':
      return token.checked ? '☑ ' : '☐ ';
    case 'table':
      return hasAllCells(token) ? table(token.header, token.rows) : el('p', 'source', token.raw);
    case 'link':
      return link(token.href, renderAll(token.tokens)) ?? token.raw;
    case 'image':
      return link(token.href, [`Picture: ${token.text || token.href}`]) ?? token.raw;
    case 'text':
      return token.tokens ? el('span', '', ...renderAll(token.tokens)) : token.raw;
    case 'escape': // its backslash may be that of a path
      return token.raw;
    case 'space':
      return '';
    default:
      return el('p', 'hint', token.raw);
  }
}

/**
 * Shows the number as it was written. The browser would count on from the first one.
 * @param {{ raw: string, tokens: Token[] }} item
 */
function numberedItem({ raw, tokens }) {
  return el('li', '', el('span', 'number', raw.match(/\d+[.)]/)?.[0], ' '), el('div', '', ...renderAll(tokens)));
}

/**
 * @param {string} address
 * @param {(Node | string)[]} label
 */
function link(address, label) {
  const url = URL.canParse(address) && new URL(address);
  if (!url || !SCHEMES.includes(url.protocol)) return undefined;
  return Object.assign(el('a', '', ...label), { href: url.href, title: url.href, target: '_blank', rel: 'noopener noreferrer' });
}

/**
 * Returns false if the parser has dropped cells, as it does with those beyond the header.
 * @param {{ raw: string, header: Cell[], rows: Cell[][] }} token
 */
function hasAllCells({ raw, header, rows }) {
  const contentOf = (/** @type {string} */ text) => text.replace(/[\s|:\\-]/g, '');
  return contentOf(raw) === contentOf([header, ...rows].flatMap((cells) => cells.map((cell) => cell.text)).join(''));
}

/**
 * @param {Cell[]} header
 * @param {Cell[][]} rows
 */
function table(header, rows) {
  /** @type {(tag: 'th' | 'td', cells: Cell[]) => HTMLElement} */
  const row = (tag, cells) => el('tr', '', ...cells.map((cell) => el(tag, cell.align ?? '', ...renderAll(cell.tokens))));
  const body = el('tbody', '', ...rows.map((cells) => row('td', cells)));
  return scrollable(el('div', 'table', el('table', '', el('thead', '', row('th', header)), body)), 'Table');
}

/**
 * @param {string} code
 * @param {string} [caption]
 */
export function codeBlock(code, caption) {
  const bar = el(
    'div',
    'bar',
    el('span', 'hint', caption),
    copyButton(() => code, 'Copy the code'),
  );
  return el('div', 'code', bar, scrollable(el('pre', '', el('code', '', legible(code))), 'Code'));
}
