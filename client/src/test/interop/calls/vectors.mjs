// Command: reads the vectors of announcements and direct frames that the Java code made.
//   node calls/vectors.mjs read FILE
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { x25519 } from '@noble/curves/ed25519.js';
import { fromBase64url, fromHex, hex } from '../bytes.mjs';
import { requireEachByteCounts, requireMalformed } from '../check.mjs';
import { parseLink } from '../link.mjs';
import { openAnnouncement } from './announcement.mjs';
import { decodeCallMessages } from './call-messages.mjs';
import { openDirectFrame, parseDirectHeader } from './direct-frame.mjs';
import { idOf, inboxOf, sharedSecret } from './instance.mjs';

const [command, file] = process.argv.slice(2);
if (command === 'read' && file) {
  console.log(await read(file));
} else {
  console.error('usage: node calls/vectors.mjs read FILE');
  process.exitCode = 2;
}

/**
 * Checks all vectors of a file, and returns a line that counts them.
 *
 * @param {string} path
 * @returns {Promise<string>}
 */
async function read(path) {
  const vectors = JSON.parse(readFileSync(path, 'utf8'));
  const instances = new Map();
  for (const { endpoint, private_key, key, id, inbox } of vectors.instances) {
    const privateKey = fromHex(private_key);
    const instance = { roomId: vectors.room_id, endpoint, key: x25519.getPublicKey(privateKey), privateKey };
    assert.deepEqual([hex(instance.key), idOf(instance), inboxOf(instance)], [key, id, inbox]);
    instances.set(id, instance);
    for (const low of vectors.keys_of_low_order) {
      await requireMalformed(() => sharedSecret(privateKey, fromHex(low)), low);
    }
  }

  let flipped = 0;
  const epochLink = parseLink(fromBase64url(vectors.epoch_link));
  for (const { frame, ...expected } of vectors.announcements) {
    /** @param {Uint8Array} bytes */
    const open = (bytes) => openAnnouncement(bytes, epochLink, fromHex(vectors.room_key));
    assert.deepEqual(open(fromBase64url(frame)), expected);
    flipped += await requireEachByteCounts(fromBase64url(frame), open, 'an announcement');
  }
  for (const { header, messages, content, frame } of vectors.direct_frames) {
    /** @param {Uint8Array} bytes */
    const open = (bytes) => openDirectFrame(bytes, instances.get(header.sender), instances.get(header.receiver));
    assert.deepEqual(parseDirectHeader(fromBase64url(frame)), header);
    assert.equal(hex(open(fromBase64url(frame))), content);
    assert.deepEqual(decodeCallMessages(fromHex(content)), messages);
    flipped += await requireEachByteCounts(fromBase64url(frame), open, 'a direct frame');
  }

  assert.deepEqual(decodeCallMessages(fromHex(vectors.newer.content)), vectors.newer.messages);
  for (const { why, content } of vectors.malformed) {
    await requireMalformed(() => decodeCallMessages(fromHex(content)), why);
  }
  const counts = ['announcements', 'direct_frames', 'keys_of_low_order', 'malformed'].map((name) => `${vectors[name].length} ${name}`);
  return `${counts.join(', ').replaceAll('_', ' ')}, ${flipped} flipped bits refused`;
}
