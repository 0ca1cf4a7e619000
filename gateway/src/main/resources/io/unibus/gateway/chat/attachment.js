// Offers a stored file, or the bytes of a message, as a download. A raster picture is also shown.

import { rasterFormat, UNTYPED } from './content.js';
import { actionButton, el, problemLine, sizeOf } from './dom.js';
import { MAX_PICTURE_BYTES, picture } from './picture.js';

/** @import { BytesPiece, FilePiece } from './content.js' */
/** @import { Room } from './room.js' */

const PICTURE_HINT = /[./](png|jpe?g|gif|webp|avif)$/i;
const SAVE_MS = 60_000;

/**
 * Replaces each character that could choose a directory, hide the file, or disguise its ending.
 * @param {string} name
 */
export function safeName(name) {
  return name.replace(/^[-.~ ]|[/\\:\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, '_');
}

/** @param {BytesPiece | FilePiece} piece */
function nameOf(piece) {
  if (piece.kind === 'file' && piece.file.name) return safeName(piece.file.name);
  const format = piece.kind === 'bytes' && piece.chunks[0] && rasterFormat(piece.chunks[0]);
  if (format) return `picture.${format}`;
  return `content.${/\/([a-z0-9]{2,4})([+;]|$)/.exec(piece.type)?.[1] ?? (piece.type.startsWith('text/') ? 'txt' : 'bin')}`;
}

/**
 * Makes the browser save a content under the name that the page shows.
 * @param {Room} room
 * @param {BytesPiece | FilePiece} piece
 */
export async function download(room, piece) {
  const href =
    piece.kind === 'file'
      ? (await room.files.link(piece.file.id, nameOf(piece))).url
      : URL.createObjectURL(new Blob(piece.chunks, { type: UNTYPED }));
  Object.assign(el('a', ''), { href, download: nameOf(piece) }).click();
  if (piece.kind === 'bytes') setTimeout(() => URL.revokeObjectURL(href), SAVE_MS);
}

/** @param {Element} element */
function untilVisible(element) {
  return new Promise((resolve) => {
    new IntersectionObserver((changes, observer) => {
      if (changes.some((change) => change.isIntersecting)) resolve(observer.disconnect());
    }).observe(element);
  });
}

/**
 * @param {Room} room
 * @param {BytesPiece | FilePiece} piece
 * @param {HTMLElement} card
 */
async function addPicture(room, piece, card) {
  if (piece.kind === 'file') {
    if (!PICTURE_HINT.test(piece.type) && !PICTURE_HINT.test(nameOf(piece))) return;
    await untilVisible(card);
  }
  const blob = piece.kind === 'file' ? await room.files.read(piece.file.id, nameOf(piece), MAX_PICTURE_BYTES) : new Blob(piece.chunks);
  card.prepend((blob && (await picture(blob, nameOf(piece)))) ?? '');
}

/**
 * @param {Room} room
 * @param {BytesPiece | FilePiece} piece
 */
export function attachment(room, piece) {
  const name = nameOf(piece);
  const size = piece.kind === 'file' ? piece.file.size : piece.size;
  const problem = problemLine();
  const about = el(
    'div',
    '',
    el('bdi', 'name', name),
    el('span', 'hint', sizeOf(size), piece.type !== UNTYPED && ` · ${piece.type}`),
    problem,
  );
  const save = actionButton('', 'Download', () => download(room, piece), problem, `Download ${name}`);
  const card = el('div', 'attachment', el('div', 'bar', about, save));
  addPicture(room, piece, card).catch((error) => {
    problem.textContent = error.message;
  });
  return card;
}
