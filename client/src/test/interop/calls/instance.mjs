// Instances: their ids and inboxes, and the secret that two of them share.
import { x25519 } from '@noble/curves/ed25519.js';
import { ascii, fields, hex, MalformedError, sha256 } from '../bytes.mjs';
import { publicKeyOf } from '../nkey.mjs';

/**
 * The public part of an instance.
 *
 * @typedef {object} Instance
 * @property {string} roomId
 * @property {string} endpoint
 * @property {Uint8Array} key the public X25519 key
 */

/**
 * Returns the id in hexadecimal digits.
 *
 * @param {Instance} instance
 * @returns {string}
 */
export function idOf({ roomId, endpoint, key }) {
  return hex(sha256(fields('unibus instance v1', ascii(roomId), publicKeyOf(endpoint), key)).slice(0, 16));
}

/**
 * @param {Instance} instance
 * @returns {string}
 */
export function inboxOf(instance) {
  return `_INBOX.${instance.endpoint}.${instance.roomId}.${idOf(instance)}`;
}

/**
 * Returns the X25519 of two keys, and refuses a public key of low order.
 *
 * @param {Uint8Array} privateKey
 * @param {Uint8Array} publicKey
 * @returns {Uint8Array}
 */
export function sharedSecret(privateKey, publicKey) {
  try {
    return x25519.getSharedSecret(privateKey, publicKey);
  } catch (cause) {
    throw new MalformedError('its key has low order', { cause });
  }
}
