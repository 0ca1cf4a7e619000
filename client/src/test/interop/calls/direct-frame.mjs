// Frames of kind 3, from one instance to another.
import { createDecipheriv, hkdfSync } from 'node:crypto';
import { ascii, concat, fields, fromBigEndian, fromHex, hex, MalformedError, requireCounted, requireTime } from '../bytes.mjs';
import { RefusedError } from '../chain.mjs';
import { publicKeyOf } from '../nkey.mjs';
import { idOf, sharedSecret } from './instance.mjs';

/** @import { Instance } from './instance.mjs' */

/**
 * The clear part of a direct frame. Its strings are hexadecimal digits.
 *
 * @typedef {object} DirectHeader
 * @property {string} sender
 * @property {string} receiver
 * @property {string} session
 * @property {number} number
 * @property {string} random
 * @property {number} time
 * @property {number} head_number
 * @property {string} head_hash
 */

const HEADER_BYTES = 94;
const TAG_BYTES = 16;
const LONGEST_CONTENT = 512 * 1024;

/**
 * Reads the header, which nothing proves until the frame was opened.
 *
 * @param {Uint8Array} frame
 * @returns {DirectHeader}
 */
export function parseDirectHeader(frame) {
  const length = frame.length - HEADER_BYTES - TAG_BYTES;
  if (length < 0 || length > LONGEST_CONTENT) {
    throw new MalformedError(`it has ${frame.length} bytes`);
  }
  if (frame[0] !== 1 || frame[1] !== 3) {
    throw new RefusedError('newer-version');
  }
  return {
    sender: hex(frame.slice(2, 18)),
    receiver: hex(frame.slice(18, 34)),
    session: hex(frame.slice(34, 50)),
    number: requireCounted(fromBigEndian(frame.slice(50, 58)), 'number'),
    random: hex(frame.slice(58, 62)),
    time: requireTime(fromBigEndian(frame.slice(62, 70))),
    head_number: requireCounted(fromBigEndian(frame.slice(70, 78)), 'number of its head'),
    head_hash: hex(frame.slice(78, HEADER_BYTES)),
  };
}

/**
 * Returns the content of a frame.
 *
 * @param {Uint8Array} frame
 * @param {Instance} sender
 * @param {Instance & { privateKey: Uint8Array }} receiver
 * @returns {Uint8Array}
 */
export function openDirectFrame(frame, sender, receiver) {
  const header = parseDirectHeader(frame);
  if (header.sender !== idOf(sender) || header.receiver !== idOf(receiver)) {
    throw new RefusedError('does-not-open');
  }
  const info = fields(
    'unibus direct key v1',
    ascii(sender.roomId),
    publicKeyOf(sender.endpoint),
    sender.key,
    publicKeyOf(receiver.endpoint),
    receiver.key,
    fromHex(header.session),
  );
  const key = hkdfSync('sha256', sharedSecret(receiver.privateKey, sender.key), new Uint8Array(32), info, 32);
  const nonce = concat(frame.slice(58, 62), frame.slice(50, 58));
  const decipher = createDecipheriv('aes-256-gcm', new Uint8Array(key), nonce, { authTagLength: TAG_BYTES });
  decipher.setAAD(frame.slice(0, HEADER_BYTES));
  decipher.setAuthTag(frame.slice(-TAG_BYTES));
  const content = decipher.update(frame.slice(HEADER_BYTES, -TAG_BYTES));
  try {
    return concat(content, decipher.final());
  } catch {
    throw new RefusedError('does-not-open');
  }
}
