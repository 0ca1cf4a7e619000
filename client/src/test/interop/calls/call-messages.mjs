// The messages in a direct frame.
import { FieldReader, fromBigEndian, hex, MalformedError, requireCounted } from '../bytes.mjs';
import { MessageReader, toFlag, within } from './message-reader.mjs';

/** @typedef {{ type: string, call: number, of_sender: boolean } & Record<string, unknown>} CallMessage */

/** @type {Map<number, (fields: MessageReader, body: Uint8Array) => { type: string }>} */
const TYPES = new Map([
  [1, (fields) => ({ type: 'open', service: fields.name('service'), millis_left: fields.count('time'), headers: readHeaders(fields) })],
  [2, readPart],
  [3, (fields) => ({ type: 'end', number: fields.count('number', 1), code: fields.nameOrEmpty('code'), text: fields.utf8('text', 2048) })],
  [
    4,
    (fields) => ({ type: 'ack', received: fields.count('number'), taken_parts: fields.count('parts'), taken_bytes: fields.count('bytes') }),
  ],
  [5, (fields) => ({ type: 'cancel', code: fields.name('code') })],
  [6, (fields) => ({ type: 'probe', sent: fields.count('number') })],
  [7, () => ({ type: 'again' })],
]);

/**
 * Returns the messages of known types.
 *
 * @param {Uint8Array} content
 * @returns {CallMessage[]}
 */
export function decodeCallMessages(content) {
  const messages = [];
  for (let rest = content; rest.length > 0; ) {
    const fields = new FieldReader(rest).field('fields', 0, 0xffff);
    const bodyAt = 2 + fields.length + 4;
    const end = bodyAt + fromBigEndian(rest.subarray(bodyAt - 4, bodyAt));
    if (end > rest.length) {
      throw new MalformedError('it ends within its body');
    }
    messages.push(...readMessage(new MessageReader(fields), rest.subarray(bodyAt, end)));
    rest = rest.subarray(end);
  }
  return messages;
}

/**
 * @param {MessageReader} fields
 * @param {Uint8Array} body
 * @returns {CallMessage[]} empty if its type is unknown
 */
function readMessage(fields, body) {
  const read = TYPES.get(fields.number('type', 1));
  if (!read) {
    return [];
  }
  const call = fields.field('call', 9);
  const message = {
    call: requireCounted(fromBigEndian(call.subarray(0, 8)), 'call'),
    of_sender: toFlag(call[8], 'side'),
    ...read(fields, body),
  };
  if (message.type === 'open' && !message.of_sender) {
    throw new MalformedError('it opens a call of its receiver');
  }
  return [message];
}

/**
 * @param {MessageReader} fields
 * @returns {Record<string, string>}
 */
function readHeaders(fields) {
  const length = within(fields.number('number of headers', 1), 'number of headers', 0, 32);
  const headers = Array.from({ length }, () => [fields.name('header'), fields.utf8('value', 8192)]);
  if (headers.some(([name, value]) => name !== name.toLowerCase() || /(?!\t)\p{Cc}/u.test(value))) {
    throw new MalformedError('a header has another form');
  }
  within(headers.flat().join('').length, 'length of headers', 0, 8192);
  return Object.fromEntries(headers);
}

/**
 * @param {MessageReader} fields
 * @param {Uint8Array} body
 * @returns {{ type: string, number: number, media_type: string, continued: boolean, body: string }}
 */
function readPart(fields, body) {
  within(body.length, 'length of body', 0, 128 * 1024);
  return {
    type: 'part',
    number: fields.count('number', 1),
    media_type: fields.text('media type', 64, /^[!-~]+$/),
    continued: fields.flag('continuation'),
    body: hex(body),
  };
}
