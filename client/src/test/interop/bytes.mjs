// Bytes and their text forms, and the lists of fields that everything signed or digested is made of.
import { createHash } from 'node:crypto';

/** Says that bytes do not have the form that docs/crypto.md gives them. */
export class MalformedError extends Error {}

const LARGEST_NUMBER = 2 ** 53 - 1;

export function hex(bytes) {
  return Buffer.from(bytes).toString('hex');
}

export function fromHex(text) {
  if (!/^([0-9a-f]{2})*$/.test(text)) {
    throw new MalformedError('it is not in lower-case hexadecimal digits');
  }
  return new Uint8Array(Buffer.from(text, 'hex'));
}

export function base64url(bytes) {
  return Buffer.from(bytes).toString('base64url');
}

/** Reads base64url without padding, and only the one form of its bytes. */
export function fromBase64url(text) {
  const bytes = new Uint8Array(Buffer.from(text, 'base64url'));
  if (base64url(bytes) !== text) {
    throw new MalformedError('it is not base64url without padding');
  }
  return bytes;
}

export function ascii(text) {
  return new Uint8Array(Buffer.from(text, 'latin1'));
}

export function utf8(text) {
  return new Uint8Array(Buffer.from(text, 'utf8'));
}

/** Joins bytes, which may be arrays of numbers too. */
export function concat(...parts) {
  return new Uint8Array(Buffer.concat(parts.map((part) => Uint8Array.from(part))));
}

export function sameBytes(one, other) {
  return Buffer.compare(one, other) === 0;
}

export function sha256(...parts) {
  const digest = createHash('sha256');
  parts.forEach((part) => digest.update(part));
  return new Uint8Array(digest.digest());
}

/** Returns a number in big endian. */
export function bigEndian(number, length) {
  const bytes = new Uint8Array(length);
  let rest = BigInt(number);
  for (let at = length - 1; at >= 0; at--) {
    bytes[at] = Number(rest & 0xffn);
    rest >>= 8n;
  }
  return bytes;
}

/** Returns the number that bytes in big endian are; what a JavaScript number cannot hold is Infinity. */
export function fromBigEndian(bytes) {
  const number = bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
  return number > BigInt(LARGEST_NUMBER) ? Infinity : Number(number);
}

/** Requires a number from 1 to 2^53 - 1. */
export function requireCounted(number, name) {
  if (!(number >= 1 && number <= LARGEST_NUMBER)) {
    throw new MalformedError(`its ${name} is not one from 1 to 2^53 - 1`);
  }
  return number;
}

const LATEST_TIME = Date.parse('9999-12-31T23:59:59.999Z');

/** Requires milliseconds since 1970 that RFC 3339 can write. */
export function requireTime(millis) {
  if (!(millis >= 0 && millis <= LATEST_TIME)) {
    throw new MalformedError('its time is not one from 1970 to 9999');
  }
  return millis;
}

/** Returns a list of fields: each is its length in two bytes and its bytes. The first is a label. */
export function fields(label, ...contents) {
  return concat(...[ascii(label), ...contents].flatMap((content) => [bigEndian(content.length, 2), content]));
}

/** Reads a list of fields strictly: nothing may be missing, out of bounds or left over. */
export class FieldReader {
  #bytes;
  #position = 0;

  constructor(bytes) {
    this.#bytes = bytes;
  }

  get position() {
    return this.#position;
  }

  field(name, min, max = min) {
    if (this.#bytes.length - this.#position < 2) {
      throw new MalformedError(`it ends before its ${name}`);
    }
    const start = this.#position + 2;
    const length = fromBigEndian(this.#bytes.subarray(this.#position, start));
    if (length < min || length > max) {
      throw new MalformedError(`its ${name} has ${length} bytes, not ${min} to ${max}`);
    }
    if (this.#bytes.length - start < length) {
      throw new MalformedError(`it ends within its ${name}`);
    }
    this.#position = start + length;
    return this.#bytes.slice(start, this.#position);
  }

  number(name, length) {
    return fromBigEndian(this.field(name, length));
  }

  text(name, max, pattern) {
    const text = Buffer.from(this.field(name, 1, max)).toString('latin1');
    if (!pattern.test(text)) {
      throw new MalformedError(`its ${name} has another form`);
    }
    return text;
  }

  end() {
    if (this.#position !== this.#bytes.length) {
      throw new MalformedError(`${this.#bytes.length - this.#position} bytes follow after its end`);
    }
  }
}
