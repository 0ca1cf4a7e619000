// Reads the step that holds a question. docs/internals/queue-flows.md has its fields.
import { Buffer } from 'node:buffer';
import type { AskedQuestion } from './flows.js';

const ID_BYTES = 16;
const ENDPOINT_BYTES = 32;
/** The last second of the year 9999. */
const ENDLESS_MS = 253_402_300_799_000;

/** Its time-out is the time from its asking to its deadline. */
export function readQuestion(data: Uint8Array): AskedQuestion {
  const bytes = Buffer.from(data);
  let offset = ID_BYTES;
  const take = (length: number) => {
    offset += length;
    return bytes.subarray(offset - length, offset);
  };
  const number = (): number => {
    const byte = take(1).readUInt8();
    return byte < 0x80 ? byte : byte - 0x80 + 0x80 * number();
  };
  const string = () => take(number()).toString();
  const strings = () => Array.from({ length: number() }, string);

  const [_use, _number, _attempt, _changes] = [string(), number(), number(), number()];
  const [name, text, choices, allow] = [string(), string(), strings(), strings()];
  take(number() * ENDPOINT_BYTES);
  const [askedMs, deadlineMs] = [number(), number()];
  return { name, text, choices, ...(allow.length > 0 && { allow }), ...(deadlineMs < ENDLESS_MS && { timeoutMs: deadlineMs - askedMs }) };
}
