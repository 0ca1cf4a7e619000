// Checks values with the schemas of libraries such as zod, without depending on one.
import { PermanentError } from './errors.js';

const NAMED_FIELDS = 5;

type Issue = { readonly message: string; readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined };
type Verdict<T> = { readonly value: T; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

/** The part of a Standard Schema that this package uses. */
export interface Schema<T> {
  readonly '~standard': { readonly validate: (value: unknown) => Verdict<T> | Promise<Verdict<T>> };
}

export interface InputOption<T> {
  /** Checks the input, which the handler gets as its second argument. What does not fit fails permanently as `invalid-input`. */
  input?: Schema<T> | undefined;
}

export async function check<T>(schema: Schema<T>, value: unknown, what: string, code = 'invalid-value'): Promise<T> {
  return accepted(await schema['~standard'].validate(value), what, code);
}

export function parseJson<T>(text: string, schema?: Schema<T>): T {
  if (!schema) return JSON.parse(withoutMark(text));
  const verdict = schema['~standard'].validate(parse(text, 'The value', 'invalid-value'));
  if ('then' in verdict) throw new TypeError('json() cannot wait for a schema with asynchronous checks: give its value to the schema');
  return accepted(verdict, 'The value', 'invalid-value');
}

/** Makes a handler that passes its checked input on as the second argument, if there is a schema. */
export function withInput<I extends { text: string | (() => Promise<string>) }, T, R>(
  handler: (incoming: I, input: T) => R,
  schema: Schema<T> | undefined,
): (incoming: I) => R | Promise<Awaited<R>> {
  if (!schema) return handler as (incoming: I) => R;
  requireSchema(schema);
  return async (incoming): Promise<Awaited<R>> => {
    const text = typeof incoming.text === 'string' ? incoming.text : await incoming.text();
    return await handler(incoming, await check(schema, parse(text, 'The input', 'invalid-input'), 'The input', 'invalid-input'));
  };
}

export function parse(text: string, what: string, code: string): unknown {
  try {
    return JSON.parse(withoutMark(text));
  } catch (cause) {
    throw new PermanentError(code, `${what} is not JSON`, { cause });
  }
}

/** Drops a byte order mark, with which programs on Windows begin a file. */
function withoutMark(text: string): string {
  return text.startsWith('\ufeff') ? text.slice(1) : text;
}

function accepted<T>(verdict: Verdict<T>, what: string, code: string): T {
  if (!verdict.issues) return verdict.value;
  throw new PermanentError(code, `${what} is invalid: ${problemsOf(verdict.issues)}`);
}

/** Describes the first issues. Their messages may quote a value, so without `withMessages` it only names the fields. */
export function problemsOf(issues: readonly Issue[], withMessages = true): string {
  const problems = issues.slice(0, NAMED_FIELDS).map(({ message, path = [] }) => {
    const field = Array.from(path, (part) => String(typeof part === 'object' ? part.key : part)).join('.');
    if (!withMessages) return field || 'the whole object';
    return field ? `${field}: ${message}` : message;
  });
  return [...new Set(problems)].join('; ');
}

export function requireSchema(schema: Schema<unknown>): void {
  if (typeof schema['~standard']?.validate !== 'function')
    throw new TypeError('The option input needs a Standard Schema, such as one of zod');
}
