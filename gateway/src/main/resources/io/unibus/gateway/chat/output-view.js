// Shows the live output of a job as plain text, and follows its end unless the reader has scrolled up.

import { byId, el, fill, place, rowOf } from './dom.js';
import { legible } from './exact-text.js';

/** @import { Output, Passage } from './output.js' */

const NEAR_END_PIXELS = 8;

/** @param {Output | undefined} output */
export function showOutput(output) {
  const { passages = [], problem = '', isCut = false } = output ?? {};
  const box = byId('output-text');
  const wasAtEnd = box.scrollHeight - box.scrollTop - box.clientHeight < NEAR_END_PIXELS;
  const note = problem ? `The output is interrupted: ${problem}` : isCut && 'Only the end of the output is shown.';
  byId('job-output').hidden = passages.length === 0 && !problem;
  box.hidden = passages.length === 0;
  fill(byId('output-note'), note, () => [note]);
  place(box, passages.map(passageRow));
  if (wasAtEnd) box.scrollTop = box.scrollHeight;
}

/**
 * Appends only what is new, so that a selection stays.
 * @param {Passage} passage
 */
function passageRow(passage) {
  const row = rowOf(passage, () => el('p', passage.isMark ? 'break' : 'source', ''));
  const text = /** @type {Text} */ (row.firstChild);
  const wanted = legible(passage.text);
  if (text.length < wanted.length) text.appendData(wanted.slice(text.length));
  return row;
}
