// The rules by which one link follows another, and the digests in links.
import { ascii, bigEndian, concat, fields, fromBigEndian, hex, sha256 } from './bytes.mjs';
import { isValidEndpoint } from './identity.mjs';
import { MOST_MEMBERS, NO_DIGEST, isSignedByAuthor, memberField } from './link.mjs';
import { publicKeyOf } from './nkey.mjs';
import { isSamePolicy } from './policy.mjs';

const DIGITS = '0123456789abcdefghjkmnpqrstvwxyz';
const FINGERPRINT_ROUNDS = 5200;

/** Says that a link breaks a rule; the reason is a word of docs/crypto.md. */
export class RefusedError extends Error {
  constructor(reason) {
    super(reason);
    this.reason = reason;
  }
}

/** Says that there are two links for one place in a chain, both signed. */
export class ForkedError extends Error {
  constructor(known, other) {
    super(`link ${other.number} of room ${other.roomId} is not the one that is known, or follows another`);
    this.links = [known, other];
  }
}

/**
 * Returns the room after its first link: {link, members, keyRecipients}. The members are a Map of {role, name} in the order of endpoints.
 * keyRecipients are those whose sealed keys come with the link.
 */
export function createRoom(link) {
  return begin(link, () => {
    require(link.epoch === 1, 'epoch-does-not-follow');
    requireIdOfCreator(link);
    const members = firstMembers(link);
    require(members.size === 1, 'creator-not-sole-owner');
    requireKeys(link, true);
    return { members, keyRecipients: [...members.keys()] };
  });
}

/** Returns a room that had members before it had links, after its first link. Who they are, nobody has signed before. */
export function adoptRoom(link) {
  return begin(link, () => {
    if (/^g[0-9a-hjkmnp-tv-z]{26}$/.test(link.roomId)) {
      requireIdOfCreator(link);
    }
    const members = firstMembers(link);
    return { members, keyRecipients: link.keysDigest === NO_DIGEST ? [] : [...members.keys()] };
  });
}

/** Returns the room after a link that follows, or the same room when it is the last link again or one before. */
export function followRoom(room, link) {
  const last = room.link;
  require(link.roomId === last.roomId, 'other-room');
  if (link.number < last.number || link.hash === last.hash) {
    return room;
  }
  require(link.number <= last.number + 1, 'number-does-not-follow');
  if (link.number === last.number || link.previous !== last.hash) {
    require(isSignedByAuthor(link), 'signature-wrong');
    throw new ForkedError(last, link);
  }
  return finish(link, follow(room, link));
}

function begin(link, decide) {
  require(link.number === 1, 'number-does-not-follow');
  require(link.policy.encrypted, 'not-encrypted');
  return finish(link, decide());
}

function follow(room, link) {
  const last = room.link;
  require(isSamePolicy(link.policy, last.policy), 'policy-changed');
  require(link.subject === last.subject, 'subject-changed');
  require(link.epoch === last.epoch || link.epoch === last.epoch + 1, 'epoch-does-not-follow');
  const rekeys = link.epoch !== last.epoch;
  const sameKey = link.commitment === last.commitment;
  require(rekeys || sameKey, 'commitment-changed');
  require(!rekeys || !sameKey, 'commitment-not-changed');
  const author = room.members.get(link.author);
  const leaves = link.actions.some((action) => action.remove === link.author);
  const onlyLeaves = leaves && link.actions.length === 1 && author !== undefined;
  require(author?.role === 'owner' || onlyLeaves, 'author-not-owner');
  require(!(leaves && rekeys), 'leaver-rekeys');
  const members = apply(link.actions, room.members);
  const added = link.actions.filter((action) => action.add).map((action) => action.add);
  require(rekeys || link.actions.length > 0, 'nothing-changes');
  require(rekeys || added.length === 0 || !(isRekeyRequired(room) || removesAnybody(link)), 'rekey-required');
  require([...members.values()].some((member) => member.role === 'owner'), 'no-owner');
  require(members.size <= MOST_MEMBERS, 'room-full');
  requireKeys(link, rekeys || added.length > 0);
  return { members, keyRecipients: rekeys ? [...members.keys()] : added };
}

/** Asks the rules that are the same for all links, the dearest last. */
function finish(link, { members, keyRecipients }) {
  require(link.membersDigest === membersDigest(members), 'members-digest-wrong');
  require(isSignedByAuthor(link), 'signature-wrong');
  require(link.actions.every((action) => !action.add || isValidEndpoint(action.add)), 'endpoint-invalid');
  return { link, members, keyRecipients };
}

function firstMembers(link) {
  const members = apply(link.actions, new Map());
  require(members.get(link.author)?.role === 'owner', 'creator-not-sole-owner');
  return members;
}

/** Returns the members after actions, in the order of their endpoints. */
export function apply(actions, before) {
  const members = new Map(before);
  for (const { add, role, name, remove } of actions) {
    require(!members.has(add), 'member-exists');
    require(add || members.has(remove), 'member-not-found');
    if (add) {
      members.set(add, { role, name });
    } else {
      members.delete(remove);
    }
  }
  return new Map([...members].sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** Returns whether somebody who is no member any more could still open the room key. */
export function isRekeyRequired(room) {
  return room.link.keysDigest === NO_DIGEST && removesAnybody(room.link);
}

function removesAnybody(link) {
  return link.actions.some((action) => action.remove);
}

function requireKeys(link, needed) {
  const come = link.keysDigest !== NO_DIGEST;
  require(come || !needed, 'keys-missing');
  require(!come || needed, 'keys-unexpected');
}

function requireIdOfCreator(link) {
  require(link.roomId === roomIdOf(link.author, Buffer.from(link.random, 'hex')), 'room-id-of-another');
}

function require(holds, reason) {
  if (!holds) {
    throw new RefusedError(reason);
  }
}

/** Returns the id of the room that a creator begins with 16 random bytes. */
export function roomIdOf(creator, random) {
  const digest = sha256(fields('unibus room id v1', publicKeyOf(creator), random));
  let bits = '';
  digest.forEach((byte) => (bits += byte.toString(2).padStart(8, '0')));
  return 'g' + bits.slice(0, 130).match(/.{5}/g).map((five) => DIGITS[parseInt(five, 2)]).join('');
}

/** Returns the commitment to a room key, in hexadecimal digits like all digests. */
export function commitmentTo(roomId, epoch, roomKey) {
  return hex(sha256(fields('unibus room key commitment v1', ascii(roomId), bigEndian(epoch, 8), roomKey)));
}

/** Returns the digest of sealed keys, an object of bytes by endpoint. */
export function sealedKeysDigest(epoch, keys) {
  const endpoints = Object.keys(keys).sort();
  const ordered = endpoints.flatMap((endpoint) => [publicKeyOf(endpoint), keys[endpoint]]);
  return endpoints.length === 0
    ? NO_DIGEST
    : hex(sha256(fields('unibus room sealed keys v1', bigEndian(epoch, 8), ...ordered)));
}

/** Returns the digest of members, a Map in the order of endpoints. */
export function membersDigest(members) {
  const ordered = [...members].map(([endpoint, { role }]) => memberField(endpoint, role));
  return hex(sha256(fields('unibus room members v1', ...ordered)));
}

/** Returns the thirty digits that members compare by voice. */
export function fingerprintOf({ link }) {
  const hash = Buffer.from(link.hash, 'hex');
  let digest = sha256(fields('unibus room fingerprint v1', ascii(link.roomId), bigEndian(link.number, 8), hash));
  for (let round = 0; round < FINGERPRINT_ROUNDS; round++) {
    digest = sha256(digest, hash);
  }
  const groups = [0, 5, 10, 15, 20, 25].map((at) => fromBigEndian(digest.slice(at, at + 5)) % 100000);
  return groups.map((group) => String(group).padStart(5, '0')).join(' ');
}
