// Names of members: 1 to 32 code points, none of which is invisible or turns the direction of text. The list is that of docs/crypto.md.
import { MalformedError } from './bytes.mjs';

const LONGEST = 32;

const REFUSED = [
  [0x0000, 0x001f], [0x007f, 0x00a0], [0x00ad, 0x00ad], [0x034f, 0x034f], [0x0600, 0x0605], [0x061c, 0x061c],
  [0x06dd, 0x06dd], [0x070f, 0x070f], [0x115f, 0x1160], [0x1680, 0x1680], [0x17b4, 0x17b5], [0x180b, 0x180f],
  [0x2000, 0x200f], [0x2028, 0x202f], [0x205f, 0x206f], [0x2800, 0x2800], [0x3000, 0x3000], [0x3164, 0x3164],
  [0xd800, 0xf8ff], [0xfdd0, 0xfdef], [0xfe00, 0xfe0f], [0xfeff, 0xfeff], [0xffa0, 0xffa0], [0xfff0, 0xffff],
  [0x1bca0, 0x1bca3], [0x1d173, 0x1d17a], [0xe0000, 0x10ffff],
];

/** Returns the name that bytes in UTF-8 are. */
export function readName(bytes) {
  let name;
  try {
    name = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new MalformedError('its name of a member is not UTF-8');
  }
  return requireName(name);
}

export function requireName(name) {
  const codePoints = [...name].map((character) => character.codePointAt(0));
  if (codePoints.length < 1 || codePoints.length > LONGEST) {
    throw new MalformedError(`a name has 1 to ${LONGEST} characters, not ${codePoints.length}`);
  }
  if (codePoints.some(isRefused)) {
    throw new MalformedError('a name has no control character and none that is invisible or private');
  }
  if (name.startsWith(' ') || name.endsWith(' ') || name.includes('  ')) {
    throw new MalformedError('a name has spaces only between words, and one at a time');
  }
  return name;
}

function isRefused(codePoint) {
  return (codePoint & 0xfffe) === 0xfffe || REFUSED.some(([first, last]) => codePoint >= first && codePoint <= last);
}
