// The forms of fields that announcements and the messages of calls have in common.
import { FieldReader, MalformedError } from '../bytes.mjs';

const NAME = /^[A-Za-z0-9][A-Za-z0-9._/-]{0,63}$/;

/** Reads the fields of a message. Those that nobody asks for are ignored. */
export class MessageReader extends FieldReader {
  /**
   * @param {string} what
   * @returns {boolean}
   */
  flag(what) {
    return toFlag(this.number(what, 1), what);
  }

  /**
   * Reads a number of eight bytes.
   *
   * @param {string} what
   * @returns {number}
   */
  count(what, least = 0, most = Number.MAX_SAFE_INTEGER) {
    return within(this.number(what, 8), what, least, most);
  }

  /**
   * @param {string} what
   * @param {number} longest in code units of UTF-16
   * @returns {string}
   */
  utf8(what, longest) {
    const text = Buffer.from(this.field(what, 0, 0xffff)).toString('utf8');
    within(text.length, `length of its ${what}`, 0, longest);
    return text;
  }

  /**
   * @param {string} what
   * @returns {string}
   */
  name(what) {
    return this.text(what, 64, NAME);
  }

  /**
   * @param {string} what
   * @returns {string}
   */
  nameOrEmpty(what) {
    const name = this.utf8(what, 64);
    if (name !== '' && !NAME.test(name)) {
      throw new MalformedError(`its ${what} has another form`);
    }
    return name;
  }
}

/**
 * @param {number} number
 * @param {string} what
 * @param {number} least
 * @param {number} most
 * @returns {number}
 */
export function within(number, what, least, most) {
  if (number < least || number > most) {
    throw new MalformedError(`its ${what} is not from ${least} to ${most}`);
  }
  return number;
}

/**
 * @param {number} byte
 * @param {string} what
 * @returns {boolean}
 */
export function toFlag(byte, what) {
  return within(byte, what, 0, 1) === 1;
}
