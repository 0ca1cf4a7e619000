// Shows words that a model may have written, and on which a person decides.

import { el } from './dom.js';
import { render } from './markdown.js';
import { parse } from './markdown-parser.js';

/** Control and format characters, except white space and the joiners that some scripts and emoji need. */
const INVISIBLE = /(?![\t\n\r]|\p{Join_Control})[\p{Cc}\p{Cf}]/gu;

/**
 * Spells out the characters that could hide words, or turn 480 into 084.
 * @param {string} text
 */
export function revealed(text) {
  return text.replace(INVISIBLE, (character) => `[U+${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')}]`);
}

/**
 * Returns the blocks of a question, without what the page itself has: headings, hints, buttons, and links with a label.
 * @param {string} text
 * @param {boolean} isSource
 */
export function wordingOf(text, isSource) {
  const source = revealed(text);
  const blocks = !isSource && parse(source);
  if (!blocks) return [el('p', 'source', source)];
  const body = el('div', '', ...blocks.map(render));
  for (const part of body.querySelectorAll('.bar button')) part.remove();
  for (const part of body.querySelectorAll('h3, h4, h5, h6, .hint')) part.replaceWith(el('p', '', ...part.childNodes));
  for (const link of [...body.querySelectorAll('a')].reverse()) {
    if ([link.textContent, `${link.textContent}/`, `mailto:${link.textContent}`].includes(link.href)) continue;
    link.before(...link.childNodes, ' ');
    link.textContent = link.href;
  }
  return showsAll(body, source) ? [...body.childNodes] : [...body.childNodes, el('hr', ''), el('p', 'source', source)];
}

/**
 * Returns whether each letter and digit is visible. Markdown drops surplus cells and the titles of links, and renumbers lists.
 * @param {HTMLElement} body
 * @param {string} source
 */
function showsAll(body, source) {
  const copy = el('div', '', body.cloneNode(true));
  for (const list of copy.querySelectorAll('ol')) {
    for (const [index, item] of [...list.children].entries()) item.prepend(String(list.start + index));
  }
  const shown = (copy.textContent ?? '').toLowerCase();
  let next = 0;
  return (source.toLowerCase().match(/[\p{L}\p{N}]/gu) ?? []).every((character) => {
    next = shown.indexOf(character, next) + 1;
    return next > 0;
  });
}
