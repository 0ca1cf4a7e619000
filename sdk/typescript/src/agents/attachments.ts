// The words for files in messages. The Python library has the same ones.
import { RECORD_BYTES } from '../contents.js';
import type { WorkerJob } from '../incoming.js';

export const REFUSED_FILE = '[A file is left out here, since the model has refused it.]';
export const FORGOTTEN_FILE = '[A file is left out here, since it is too large to be remembered.]';

const FILE_TYPE = /^((image\/(?!svg)|audio\/|video\/)[^;\s]+|application\/pdf)/;
const KEPT_LENGTH = 2000;
const SMALL_BYTES = 16_000;

/** Returns the media type of a message that is no text for a model. */
export function fileType(job: WorkerJob): string | undefined {
  return FILE_TYPE.exec(job.type.toLowerCase())?.[0];
}

export function textOf(job: WorkerJob): string {
  const type = fileType(job);
  return type ? `[A file of the type ${type}.]` : job.text;
}

export function shortenedResult(text: string): string {
  if (text.length <= KEPT_LENGTH) return text;
  return `${text.slice(0, KEPT_LENGTH).replace(/\p{Surrogate}$/u, '')}\n[The rest of this result is too large to be remembered.]`;
}

/** Chooses the largest parts of a turn's messages, until the rest has at most so many bytes and no part would fill the conversations. */
export function tooLarge<Part>(sizes: Map<Part, number>, totalBytes: number, mostBytes: number): Set<Part> {
  const chosen = new Set<Part>();
  let restBytes = totalBytes;
  for (const [part, size] of [...sizes].sort(([, a], [, b]) => b - a)) {
    if (size > RECORD_BYTES || (restBytes > mostBytes && size > SMALL_BYTES)) {
      chosen.add(part);
      restBytes -= size;
    }
  }
  return chosen;
}
