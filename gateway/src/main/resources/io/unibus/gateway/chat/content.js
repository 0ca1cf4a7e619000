// Reads the contents of messages, answers and jobs, and decides what each one is. Nothing here touches the document.

/** @import { Content, FileReference } from './types.js' */
/**
 * @typedef {{ kind: 'markdown' | 'plain' | 'code', type: string, text: string, isCut?: boolean }} TextPiece
 * @typedef {{ kind: 'bytes', type: string, chunks: Uint8Array<ArrayBuffer>[], size: number }} BytesPiece
 * @typedef {{ kind: 'file', type: string, file: FileReference }} FilePiece
 * @typedef {TextPiece | BytesPiece | FilePiece} Piece
 */

export const UNTYPED = 'application/octet-stream';
const DOCUMENT = /^[^;]*(html|svg)/i;
const PLAIN = /^text\/plain(;|$)/i;
const MARKDOWN = /^text\/markdown(;|$)/i;
const TEXTUAL = /^(text\/[^;]*|[^;]*[/+](json|xml|yaml|x-ndjson))(;|$)/i;
export const KEPT_CHARACTERS = 200_000;
const MAX_BYTES = 256 << 20;
const MAX_PIECES = 1_000;

/** The first bytes of each raster format, read as Latin-1. */
const SIGNATURES = Object.entries({
  png: /^\x89PNG\r\n/,
  jpeg: /^\xff\xd8\xff/,
  gif: /^GIF8[79]a/,
  webp: /^RIFF.{4}WEBP/s,
  avif: /^.{4}ftypavi[fs]/s,
});
export const SIGNATURE_BYTES = 12;

/**
 * Returns the raster format that the bytes have, whatever their sender claims.
 * @param {Uint8Array} bytes
 */
export function rasterFormat(bytes) {
  const head = String.fromCharCode(...bytes.subarray(0, SIGNATURE_BYTES));
  return SIGNATURES.find(([, signature]) => signature.test(head))?.[0];
}

/** @param {Content} content */
export function bytesOf({ text, data = '' }) {
  if (text !== undefined) return new TextEncoder().encode(text);
  const binary = atob(data.replaceAll('-', '+').replaceAll('_', '/'));
  return new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
}

/**
 * Returns how to show a content. What a command prints has no type, and counts as text if it reads as text.
 * @param {string} type
 * @param {string} text its bytes, decoded
 */
export function kindOf(type, text) {
  if (type === UNTYPED) return text.includes('\ufffd') || text.includes('\0') ? 'bytes' : 'plain';
  if (DOCUMENT.test(type) || !TEXTUAL.test(type)) return 'bytes';
  if (MARKDOWN.test(type)) return 'markdown';
  return PLAIN.test(type) ? 'plain' : 'code';
}

/**
 * @param {Content} content
 * @returns {BytesPiece}
 */
export function bytesPiece(content) {
  const bytes = bytesOf(content);
  return { kind: 'bytes', type: content.type, chunks: [bytes], size: bytes.length };
}

/**
 * Reads a complete content.
 * @param {Content} content
 * @returns {Piece}
 */
export function pieceOf(content) {
  const { type, file } = content;
  if (file) return { kind: 'file', type: file.type ?? type, file };
  const text = content.text ?? new TextDecoder().decode(bytesOf(content));
  const kind = kindOf(type, text);
  return kind === 'bytes' ? bytesPiece(content) : { kind, type, text };
}

/** Collects the parts of an answer. Neighbours of one type make one piece, unless a new picture begins. */
export class Answer {
  /** @type {Piece[]} */ pieces = [];
  /** @type {BytesPiece | undefined} the bytes of the last piece, which may yet turn out to be no text */ #raw;
  #decoder = new TextDecoder();
  #size = 0;

  get isTooLarge() {
    return this.#size > MAX_BYTES || this.pieces.length > MAX_PIECES;
  }

  /** @param {Content} part */
  add(part) {
    const { type } = part;
    const bytes = bytesOf(part);
    if (bytes.length === 0) return;
    if (this.#raw?.type !== type || (type.startsWith('image/') && rasterFormat(bytes))) {
      this.#raw = { kind: 'bytes', type, chunks: [], size: 0 };
      this.#decoder = new TextDecoder();
      this.pieces.push({ kind: 'plain', type, text: '' });
    }
    this.#raw.chunks.push(bytes);
    this.#raw.size += bytes.length;
    this.#size += bytes.length;
    const last = this.pieces.at(-1);
    if (!last || !('text' in last)) return;
    const added = this.#decoder.decode(bytes, { stream: true }); // a part may end within a character
    const kind = kindOf(type, added);
    const text = last.text + added;
    const isCut = last.isCut || text.length > KEPT_CHARACTERS;
    if (kind === 'bytes' || (kind === 'code' && isCut)) this.pieces.splice(-1, 1, this.#raw);
    else if (isCut)
      Object.assign(last, { kind: 'plain', text: endOf(text), isCut }); // Markdown cannot be read from its middle
    else Object.assign(last, { kind, text });
  }
}

/**
 * Returns the end of a text, which begins with a whole character.
 * @param {string} text
 */
const endOf = (text) => text.slice(-KEPT_CHARACTERS).replace(/^[\udc00-\udfff]/, '');
