// Shows words that a model may have written, and on which a person decides. Each character is visible.

import { el } from './dom.js';
import { exactText } from './exact-text.js';
import { styledText } from './styled-text.js';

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
export const wordingOf = (text) => styledText('exact', text, { words: exactText, code: asTyped });
