// The failures that another attempt or a replay must not undo.
import { Buffer } from 'node:buffer';
import { CallError, PermanentError, UnibusError } from './errors.js';

const REFUSALS = ['too-large', 'too-many-steps', 'queue-full', 'invalid-value'];
const MAX_LENGTH = 2000;
const MAX_CAUSES = 8;

const wrongArguments = new WeakSet<object>();

/** Marks an error with which a method of a job refuses its arguments. It keeps its class, which programs may test. */
export function wrongArgument<E>(error: E): E {
  if (error instanceof TypeError || error instanceof RangeError) wrongArguments.add(error);
  return error;
}

/** Returns whether unibus has refused an argument, as it would in each further attempt. */
export function isWrongArgument(error: unknown): boolean {
  return wrongArguments.has(Object(error)) || (error instanceof UnibusError && error.code === 'invalid-params');
}

export function isRefusal(error: unknown): error is CallError {
  return error instanceof CallError && REFUSALS.includes(error.code);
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

export function shortened(text: string, length = MAX_LENGTH): string {
  return Buffer.from(text.slice(0, length)).toString(); // replaces half of a surrogate pair
}

export function keptError(text: string): PermanentError {
  const [code = '', ...lines] = text.split('\n');
  return new PermanentError(code, lines.join('\n'));
}

type StoreText = (name: string, text: string) => Promise<unknown>;

/**
 * The failures of one run. The refusal of a value is stored only when the handler goes on without that value. Otherwise it ends the job,
 * and a retry with a corrected handler must run the step.
 */
export class StepFailures {
  /** Fails the whole run, whoever catches it. */
  fatal: unknown;
  /** Is false while a test calls the steps of a fake directly, so that there is no run to fail. */
  hasHandler = false;
  /** The texts by their stored names. A failure follows the note of its inner steps. */
  readonly unstored = new Map<string, string>();
  /** The innermost step that has thrown each error. */
  readonly #throwers = new WeakMap<object, string>();
  readonly #store: StoreText;
  readonly #log: (clause: string) => void;

  constructor(store: StoreText, log: (clause: string) => void) {
    this.#store = store;
    this.#log = log;
  }

  warn(name: string, refusal: CallError): void {
    this.#log(`has done the work of '${name}', but cannot store it: ${refusal.message}`);
  }

  noteThrower(error: unknown, step: string): void {
    if (this.stepOf(error) === undefined) this.#throwers.set(Object(error), step);
  }

  /** Returns the step whose work has thrown an error or one of its first causes. */
  stepOf(error: unknown, depth = MAX_CAUSES): string | undefined {
    const step = this.#throwers.get(Object(error));
    return step ?? (depth > 0 && error instanceof Error ? this.stepOf(error.cause, depth - 1) : undefined);
  }

  /** Stores the noted failures. One that does not fit is left out, with a warning. */
  async store(): Promise<void> {
    for (const [name, text] of [...this.unstored]) {
      await this.#store(name, text).catch((error) => {
        if (!isRefusal(error)) throw error;
        this.warn(name, error);
      });
      this.unstored.delete(name);
    }
  }

  /** Returns the error that ends the run. It is permanent if another attempt would repeat finished work. */
  verdictOn(error: unknown): unknown {
    const lost = [...this.unstored.values()].filter((text) => REFUSALS.includes(keptError(text).code)).at(-1);
    return this.fatal ?? (lost === undefined || error instanceof PermanentError ? error : keptError(lost));
  }
}
