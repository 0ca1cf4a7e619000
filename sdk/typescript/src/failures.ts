// The failures that another attempt or a replay must not undo.
import { Buffer } from 'node:buffer';
import { CallError, PermanentError, UnibusError } from './errors.js';

const MAX_LENGTH = 2000;
/** A getter can make causes without end. */
const MAX_MEMBERS = 10_000;

const wrongArguments = new WeakSet<object>();

/** Marks an error with which a method of a job refuses its arguments. It keeps its class, which programs may test. */
export function wrongArgument<E>(error: E): E {
  if (error instanceof TypeError || error instanceof RangeError) wrongArguments.add(error);
  return error;
}

/** Returns whether unibus has refused an argument, as it would in each further attempt. */
export function isWrongArgument(error: unknown): boolean {
  return wrongArguments.has(Object(error)) || (error instanceof UnibusError && ['invalid-params', 'line-too-long'].includes(error.code));
}

export function failureText(error: unknown): string {
  const text = error instanceof CallError && error.ran === 'yes' ? `${error.code}\n${error.message}` : `failed\n${textOf(error)}`;
  return shortened(text);
}

/** Describes whatever was thrown. A value without a text, such as an object without a prototype, gives only its type. */
export function textOf(error: unknown, describe: (error: unknown) => string = String): string {
  try {
    return describe(error);
  } catch {
    return typeof error;
  }
}

/** Leaves out the message, which may hold secrets of the worker. */
export function classOf(error: unknown): string {
  return textOf(error, () => (error instanceof Error ? error.name : typeof error));
}

/** Is `instanceof` for whatever was thrown. A revoked proxy throws even at that. */
export function isOfClass<T extends Error>(error: unknown, type: abstract new (...given: never[]) => T): error is T {
  try {
    return error instanceof type;
  } catch {
    return false;
  }
}

/** Returns an error with its causes and the members of its groups. */
export function causesOf(error: unknown): Set<unknown> {
  const all = new Set([error]);
  for (const each of all) {
    if (all.size > MAX_MEMBERS) break;
    try {
      if (each instanceof Error && each.cause !== undefined) all.add(each.cause);
      if (each instanceof AggregateError && Array.isArray(each.errors)) for (const member of each.errors) all.add(member);
    } catch {
      // a getter of the program has thrown
    }
  }
  return all;
}

export function shortened(text: string, length = MAX_LENGTH): string {
  return Buffer.from(text.slice(0, length)).toString(); // replaces half of a surrogate pair
}

export function keptError(text: string): PermanentError {
  const [code = '', ...lines] = text.split('\n');
  return new PermanentError(code, lines.join('\n'));
}

/** The failures of one run. */
export class StepFailures {
  /** Fails the whole run, whoever catches it. */
  fatal: unknown;
  /** Is false while a test calls the steps of a fake directly, so that there is no run to fail. */
  hasHandler = false;
  /** The innermost step that has thrown each error. */
  readonly #throwers = new WeakMap<object, string>();

  noteThrower(error: unknown, step: string): void {
    if (this.stepOf(error) === undefined) this.#throwers.set(Object(error), step);
  }

  /** Returns the step whose work has thrown an error or one of its first causes. */
  stepOf(error: unknown): string | undefined {
    return [...causesOf(error)].map((each) => this.#throwers.get(Object(each))).find((step) => step !== undefined);
  }
}
