// Frames of kind 2, in which an instance says that it is here or asks who is.
import { concat, hex, MalformedError } from '../bytes.mjs';
import { RefusedError } from '../chain.mjs';
import { frameKey, openFrame, parseFrame } from '../frame.mjs';
import { MessageReader, within } from './message-reader.mjs';

/**
 * @typedef {{ name: string, description: string, capacity: number, takes_jobs: boolean }} Service
 * @typedef {{ type: 'here', key: string, interval: number, leaves: boolean, services: Service[] }} Here
 * @typedef {{ type: 'who', asker: string, service: string, instance: string }} Who
 */

/** @type {Map<string, (fields: MessageReader) => Here | Who>} */
const TYPES = new Map([
  ['unibus/here', readHere],
  ['unibus/who', readWho],
]);

/**
 * Returns who has signed a frame, and its first announcement if it has one.
 *
 * @param {Uint8Array} bytes
 * @param {{ roomId: string, subject: string, epoch: number, hash: string, commitment: string }} epochLink
 * @param {Uint8Array} roomKey
 * @returns {{ sender: string, announcement: Here | Who | undefined }}
 */
export function openAnnouncement(bytes, epochLink, roomKey) {
  if (bytes[1] !== 2) {
    throw new RefusedError('newer-version');
  }
  // The layout is that of kind 1, but the true kind is signed and sealed.
  const frame = parseFrame(concat([bytes[0], 1], bytes.subarray(2)));
  frame.header[1] = bytes[1];
  const key = frameKey(epochLink, roomKey, frame.sender, frame.session);
  const messages = openFrame(frame, { roomId: epochLink.roomId, subject: epochLink.subject, key });
  const first = messages.find(({ type }) => TYPES.has(type));
  return { sender: frame.sender, announcement: first && TYPES.get(first.type)?.(new MessageReader(first.content)) };
}

/**
 * @param {MessageReader} fields
 * @returns {Here}
 */
function readHere(fields) {
  return {
    type: 'here',
    key: hex(fields.field('key', 32)),
    interval: fields.count('interval'),
    leaves: fields.flag('leaving'),
    services: Array.from({ length: within(fields.number('services', 1), 'number of services', 0, 32) }, () => ({
      name: fields.name('service'),
      description: fields.utf8('description', 256),
      capacity: fields.count('capacity', 1, 1024),
      takes_jobs: fields.flag('kind of service'),
    })),
  };
}

/**
 * @param {MessageReader} fields
 * @returns {Who}
 */
function readWho(fields) {
  const asker = hex(fields.field('asker', 16));
  const service = fields.nameOrEmpty('service');
  const instance = fields.field('instance', 0, 16);
  if (instance.length % 16 !== 0) {
    throw new MalformedError(`its instance has ${instance.length} bytes`);
  }
  return { type: 'who', asker, service, instance: hex(instance) };
}
