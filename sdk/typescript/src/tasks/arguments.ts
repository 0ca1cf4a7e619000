// The arguments and the results of tasks as JSON. No message quotes a value, since arguments may be personal.
import { createHash } from 'node:crypto';
import { PermanentError } from '../errors.js';
import { isPlain } from '../json.js';
import { parse, parseJson, problemsOf, type Schema } from '../schema.js';
import type { Content } from '../types.js';
import { handled } from '../waiting.js';
import { type Fields, isObject } from '../wire.js';

const INVALID_INPUT = 'invalid-input';

/** Returns the arguments of a submission, or throws a `TypeError` if the handler would get others. */
export function checkedArguments(task: string, given: unknown, schema: Schema<unknown> | undefined): Fields {
  const args = given === undefined ? {} : given;
  if (!isArguments(args)) throw new TypeError(`The task '${task}' takes its arguments as one plain object, such as { order: 4711 }`);
  const flaw = flawOf(args, []);
  if (flaw) throw new TypeError(`The argument ${flaw.path.join('.')} of the task '${task}' ${flaw.what}: convert it, such as to a string`);
  const verdict = schema?.['~standard'].validate(args);
  // Waiting would change the order of submissions. The worker checks the arguments too.
  if (verdict && 'then' in verdict) void handled(verdict);
  else if (verdict?.issues) throw new TypeError(`The arguments of the task '${task}' are invalid: ${problemsOf(verdict.issues)}`);
  return args;
}

function isArguments(value: unknown): value is Fields {
  return isObject(value) && !Array.isArray(value) && isPlain(value);
}

/** Finds the first part that JSON would drop or change. A field that is `undefined` counts as absent. */
function flawOf(value: unknown, parents: object[]): { path: string[]; what: string } | undefined {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null || Number.isFinite(value)) return undefined;
  if (!(isObject(value) && isPlain(value))) return { path: [], what: `is no plain JSON, but ${kindOf(value)}` };
  if (parents.includes(value)) return { path: [], what: 'contains itself' };
  const inner = [...parents, value];
  for (const [key, part] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    const flaw = part === undefined && typeof key === 'string' ? undefined : flawOf(part, inner);
    if (flaw) return { ...flaw, path: [String(key), ...flaw.path] };
  }
  return undefined;
}

function kindOf(value: unknown): string {
  if (value === undefined || typeof value === 'number') return String(value);
  return `of the type ${isObject(value) ? value.constructor?.name : typeof value}`;
}

/** Returns the arguments of a job, whatever its media type. An empty content has none. */
export function argumentsOf(task: string, { text }: Content): Fields {
  const args = text.trim() === '' ? {} : parse(text, `The content of the task '${task}'`, INVALID_INPUT);
  if (isArguments(args)) return args;
  throw new PermanentError(INVALID_INPUT, `The task '${task}' takes its arguments as one JSON object, such as {"order": 4711}`);
}

/** Returns the arguments as a schema reads them, or fails the job for good. */
export async function validated(task: string, args: Fields, schema: Schema<unknown>, withMessages: boolean): Promise<unknown> {
  const verdict = await schema['~standard'].validate(args);
  if (!verdict.issues) return verdict.value;
  throw new PermanentError(INVALID_INPUT, `These arguments do not fit the task '${task}': ${problemsOf(verdict.issues, withMessages)}`);
}

/** Reads a result. A worker that is no task may have stored none. */
export function resultIn<R>({ text }: Content): R {
  return parseJson<R>(text || 'null');
}

/** Returns a short text that is the same for the same arguments, in whatever order. */
export function digestOf(args: Fields): string {
  const sorted = (_key: string, value: unknown) =>
    isArguments(value) ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1))) : value;
  return createHash('sha256').update(JSON.stringify(args, sorted)).digest('hex').slice(0, 32);
}
