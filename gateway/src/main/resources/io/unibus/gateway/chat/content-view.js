// Chooses the view for each piece of content.

import { attachment } from './attachment.js';
import { bytesPiece, KEPT_CHARACTERS } from './content.js';
import { counted, el, fill, sizeOf } from './dom.js';
import { codeBlock } from './markdown.js';
import { TextView } from './text-view.js';

/** @import { Piece } from './content.js' */
/** @import { Call, Room } from './room.js' */
/** @import { Format } from './text-view.js' */

const SHOWN_CHARACTERS = 8_000;
/** Longer data is offered as a download. */
const MAX_CODE_CHARACTERS = 200_000;
const CUT = `Only the last ${counted(KEPT_CHARACTERS, 'character')} are shown. Use unibus call for a longer answer.`;

/**
 * @param {Format} format
 * @param {string} text
 */
export function textView(format, text) {
  const view = new TextView(format, SHOWN_CHARACTERS);
  view.show(text);
  return view.element;
}

/**
 * @param {Room} room
 * @param {Piece} piece
 * @param {Format} [plainFormat] how to show plain text
 */
export function contentView(room, piece, plainFormat = 'plain') {
  if (piece.kind === 'bytes' || piece.kind === 'file') return attachment(room, piece);
  if (piece.kind !== 'code') return textView(piece.kind === 'plain' ? plainFormat : piece.kind, piece.text);
  if (piece.text.length <= MAX_CODE_CHARACTERS) return codeBlock(piece.text, piece.type);
  return attachment(room, bytesPiece(piece));
}

/** @type {WeakMap<Piece, TextView>} */
const growing = new WeakMap();

/**
 * Shows an answer as far as it has come. Bytes are offered only when they are complete.
 * @param {Element} parent
 * @param {Room} room
 * @param {Call} call
 */
export function showAnswer(parent, room, { answer, state }) {
  answer.pieces.forEach((piece, index) => {
    const slot = parent.children[index] ?? parent.appendChild(el('div', ''));
    if (piece.kind === 'markdown' || piece.kind === 'plain') {
      const known = growing.get(piece);
      const view = known?.format === piece.kind ? known : new TextView(piece.kind, Infinity);
      growing.set(piece, view);
      view.show(piece.text);
      fill(slot, [piece.kind, piece.isCut], () => [view.element, piece.isCut && el('p', 'hint caution', CUT)]);
    } else if (piece.kind === 'bytes' && state !== 'done' && piece === answer.pieces.at(-1)) {
      const words = `${sizeOf(piece.size)} of ${piece.type}, ${state === 'running' ? 'so far' : 'incomplete'}`;
      fill(slot, words, () => [el('p', 'hint', words)]);
    } else {
      fill(slot, [piece.kind, piece.kind === 'code' && piece.text.length], () => [contentView(room, piece)]);
    }
  });
}
