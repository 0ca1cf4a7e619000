// Shows each character of a text, also those that have no shape.

import { el } from './dom.js';

/** Characters that draw nothing, look like a space, or can paint over their neighbours. */
const SHAPELESS = /(?![ \t\n])[\p{C}\p{Z}\p{DI}\u2800\ufffc\u{1d159}]|(?<![\p{L}\p{M}])\p{M}|(?<=\p{M}{4})\p{M}/u;
/** A standard emoji is one picture, of which its joiners and selectors are a part. */
const SPECIAL = new RegExp(`(?=\\p{Emoji})\\p{RGI_Emoji}|(?<shapeless>(?:${SHAPELESS.source})+)|(?<blank> +|\\t|\\n+)`, 'gv');
/** Beside one of these, a space is easy to miss, or splits a path. */
const TELLING_NEIGHBOUR = /[\s/\\]/;

/** @param {string} characters */
const codesOf = (characters) =>
  [...characters].map((each) => `[U+${each.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')}]`).join('');

/**
 * Spells out the characters that could hide words, or turn 480 into 084.
 * @param {string} text
 */
export function revealed(text) {
  return text.replace(SPECIAL, (whole, shapeless) => (shapeless ? codesOf(whole) : whole));
}

/**
 * Returns running text that a browser cannot draw as other numbers: it would join 10 and 20 around a carriage return or a backspace,
 * and reverse digits after an override. The result for the beginning of a text is the beginning of the result.
 * @param {string} text
 */
export const legible = (text) =>
  text
    .replace(/\r$/, '')
    .replace(/\r\n?/g, '\n')
    .replace(/[^\P{Cc}\t\n]|[\u202d\u202e]/gu, codesOf);

/**
 * Returns a text with a label for each shapeless character, and a sign on all white space but the one space between two words.
 * @param {string} text
 * @param {{ marksEachSpace?: boolean, before?: string, after?: string }} [options] a part of a text names the characters around it
 */
export function exactText(text, { marksEachSpace = false, before = '\n', after = '\n' } = {}) {
  const nodes = new DocumentFragment();
  let done = 0;
  for (const { 0: found, index, groups = {} } of text.matchAll(SPECIAL)) {
    const isPlain = found === ' ' && !marksEachSpace && !TELLING_NEIGHBOUR.test((text[index - 1] ?? before) + (text[index + 1] ?? after));
    if (isPlain || !(groups.shapeless || groups.blank)) continue;
    nodes.append(text.slice(done, index), groups.shapeless ? el('bdi', 'shapeless', codesOf(found)) : blankSign(found));
    done = index + found.length;
  }
  nodes.append(text.slice(done));
  return nodes;
}

/** @param {string} blank */
const blankSign = (blank) => el('span', blank === '\t' ? 'tab' : blank.startsWith('\n') ? 'newline' : 'spaces', blank);

/**
 * Returns a short text, such as a choice, whose direction does not affect the words around it.
 * @param {string} text
 */
export const exactLabel = (text) => el('bdi', 'exact', exactText(text));

/**
 * Returns a warning if a person has pasted more than the input box shows.
 * @param {string} draft
 */
export const draftWarning = (draft) => (revealed(draft) === draft ? [] : ['Your text has invisible characters: ', exactLabel(draft)]);
