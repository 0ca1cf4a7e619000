// Finds and stores the outcomes of steps. Each error in that fails the run, since a handler would take it for a failure of the work.
import { Buffer } from 'node:buffer';
import { LOADED_BYTES } from './contents.js';
import { CallError, PermanentError, UnibusError } from './errors.js';
import { classOf, failureText, isWrongArgument, keptError } from './failures.js';
import { JSON_TYPE } from './json.js';
import { storable } from './returned.js';
import { storedName } from './run/names.js';
import type { RunOperation } from './run/operation.js';
import type { StepRun } from './run/run.js';
import { check, type Schema } from './schema.js';
import { snapshotBody } from './snapshots.js';
import type { Body, Content } from './types.js';
import { decode, encodeBody } from './wire.js';

const NEVER_STORED = ['too-large', 'too-many-steps', 'queue-full'];

/** Gives the stored value or the kept failure. */
export async function findOutcome<T>(
  run: StepRun,
  step: RunOperation,
  type: Schema<T> | undefined,
): Promise<{ value: T } | PermanentError | undefined> {
  try {
    for (const name of [step.stored, storedName(step.stored, 'failed')]) {
      const stored = await run.find(name);
      if (!stored) continue;
      const note = await run.find(storedName(name, 0));
      if (note) run.counts.skipInside(step, note.text);
      return name === step.stored ? { value: await read(step.name, stored, type, CallError) } : keptError(stored.text);
    }
    return undefined;
  } catch (error) {
    throw isWrongArgument(error) ? error : lose(run, step, error);
  }
}

/** Stores the value of finished work, and gives it as each replay will. */
export async function storeValue<T>(run: StepRun, step: RunOperation, value: unknown, type: Schema<T> | undefined): Promise<T> {
  try {
    const body = snapshotBody(encodeStep(step.name, value, type !== undefined));
    // A stored value that does not fit would also fail each retry.
    if (type)
      await read(step.name, decode({ type: typeof body === 'string' ? 'text/plain' : '', ...encodeBody(body) }), type, PermanentError);
    return await read(step.name, await store(run, step, step.stored, body), type, CallError);
  } catch (error) {
    throw lose(run, step, error);
  }
}

/** Keeps the failure of a step, and gives the error that each run gets for it. */
export async function storeFailure(run: StepRun, step: RunOperation, thrown: unknown): Promise<PermanentError> {
  const text = failureText(thrown);
  try {
    await store(run, step, storedName(step.stored, 'failed'), text);
  } catch (error) {
    throw lose(run, step, error);
  }
  return keptError(text);
}

/** Stores an outcome after the counts of its inner steps, so that no replay finds it without them. */
async function store(run: StepRun, step: RunOperation, name: string, outcome: Body): Promise<Content> {
  const note = run.counts.inside(step);
  if (note) await run.store(storedName(name, 0), note);
  return await run.store(name, outcome);
}

/** Reads a value, or throws an error of a class. What is stored fails only the attempt, since a worker with other code may read it. */
async function read<T>(name: string, content: Content, type: Schema<T> | undefined, Refusal: typeof CallError): Promise<T> {
  const what = `The value of the step '${name}'`;
  try {
    return type ? await check(type, decodeStep(content), what) : decodeStep<T>(content);
  } catch (cause) {
    throw new Refusal('invalid-value', cause instanceof PermanentError ? cause.message : `${what} is invalid: ${classOf(cause)}`, {
      cause,
    });
  }
}

/** Fails the run, unless that has been stopped, and returns the error to throw. */
function lose(run: StepRun, step: RunOperation, cause: unknown): unknown {
  if (run.abort.signal.aborted) return cause;
  const error = forJob(step.name, cause);
  if (run.failures.hasHandler) {
    run.warn(`has done the work of '${step.stored}', but cannot go on from it: ${error.message}`);
    run.fail(error);
  }
  return error;
}

/** Returns an error under its own code. It is permanent if another attempt would only repeat the work. */
function forJob(name: string, cause: unknown): CallError {
  if (cause instanceof PermanentError) return cause;
  if (cause instanceof UnibusError) {
    return new (NEVER_STORED.includes(cause.code) ? PermanentError : CallError)(cause.code, cause.message, { cause });
  }
  return new CallError('failed', `The outcome of the step '${name}' cannot be stored or read: ${classOf(cause)}`, { cause });
}

export function encodeStep(name: string, value: unknown, isTyped = false): Body {
  // Only JSON can hold half of a surrogate pair.
  const isPlain = value instanceof Uint8Array || (typeof value === 'string' && !/\p{Surrogate}/u.test(value));
  const text = isPlain ? '' : storable(`The step '${name}'`, value, isTyped);
  if (Buffer.byteLength(isPlain ? value : text) > LOADED_BYTES) {
    throw new CallError('too-large', `The step '${name}' has more than ${LOADED_BYTES} bytes: store it as a file, and use its id`);
  }
  return isPlain ? value : { type: JSON_TYPE, text };
}

export function decodeStep<T>(stored: Content): T {
  if (stored.type === JSON_TYPE) return (stored.data.length > 0 ? JSON.parse(stored.text) : undefined) as T;
  return (stored.type === 'text/plain' ? stored.text : stored.data.slice()) as T;
}
