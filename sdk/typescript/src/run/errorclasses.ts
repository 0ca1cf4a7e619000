// Gives a stored error its class again. JavaScript cannot find a class by its name, so there are three ways, the cheapest first:
// the class is built in or was thrown in this process; the handler names it in `instanceof`; or it is found on the heap.
import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import process from 'node:process';
import { CallError, GatewayError, PermanentError, RetryAfterError, UnibusError } from '../errors.js';

const MAX_CHAIN = 16;
const MAX_MEMBERS = 24;
const MAX_REMEMBERED = 1000;
/** A search stops the program like a full collection of garbage. */
const SEARCH_INTERVAL_MS = 10_000;
const OWN_CLASSES = { UnibusError, CallError, PermanentError, RetryAfterError, GatewayError };

export interface StoredClass {
  /** The names of the class and of its bases below `Error`. */
  js: string[];
  /** A digest of its source, which tells it from another class of the same name. */
  source?: string;
  /** The methods, whose use needs the real class. */
  methods?: string[];
  /** Is true if a function has inherited only the prototype of `Error`, so that `instanceof` does not ask `Error`. */
  detached?: boolean;
}

/** A restored error. Its class is certain if it has the stored source. */
interface Restored {
  readonly stored: StoredClass;
  isCertain: boolean;
}

const thrown = new Map<string, WeakRef<object>>();
const restored = new WeakMap<object, Restored>();
const placeholders = new WeakSet<object>();
const digests = new WeakMap<object, string>();
let isHooked = false;
let lastSearch: { at: number; prototypes: WeakRef<object>[] } | undefined;

/** Describes the class of an error, and remembers it. */
export function storeClass(error: object): StoredClass {
  const known = restored.get(error);
  if (known) return known.stored;
  const prototypes = chainOf(Object.getPrototypeOf(error));
  const js = prototypes.map(nameOf);
  const [own] = prototypes;
  if (!own || builtIn(js) === own) return { js };
  const methods = prototypes.filter((each) => builtIn(namesOf(each)) !== each).flatMap(methodsOf);
  const stored: StoredClass = { js, source: digestOf(own) };
  if (methods.length > 0) stored.methods = [...new Set(methods)].slice(0, MAX_MEMBERS);
  if (prototypes.some((each) => !inherits(classOf(each), Error) && builtIn(namesOf(each)) !== each)) stored.detached = true;
  remember(stored, own);
  return stored;
}

/** Makes an error without a constructor of the program. `refuse` takes a method whose class this process lacks. */
export function restoreClass(stored: StoredClass, refuse: (method: string) => never): Error {
  const error = new Error();
  const { js, source } = stored;
  const certain = source === undefined ? builtIn(js) : thrown.get(keyOf(stored))?.deref();
  const state = { stored, isCertain: certain !== undefined };
  restored.set(error, state);
  if (certain && source === undefined) return Object.setPrototypeOf(error, certain);
  const isAsked = hookInstanceOf() && !stored.detached;
  return Object.setPrototypeOf(error, certain ?? (isAsked ? undefined : search(stored)) ?? placeholder(stored, refuse));
}

/** Returns a prototype with the stored name, whose methods look for the real class at their first use. */
function placeholder(stored: StoredClass, refuse: (method: string) => never): object {
  const base = stored.js.map((_, index) => builtIn(stored.js.slice(index))).find(Boolean) ?? Error.prototype;
  const named = Object.defineProperty(() => {}, 'name', { value: stored.js[0] });
  const prototype = Object.create(base, { constructor: { value: named, writable: true, configurable: true } });
  placeholders.add(prototype);
  for (const method of stored.methods ?? []) {
    if (method === 'constructor') continue;
    Object.defineProperty(prototype, method, {
      configurable: true,
      get(this: object) {
        if (this === prototype) return undefined;
        const real = search(stored);
        if (real) return Reflect.get(Object.setPrototypeOf(this, real), method);
        return method === 'toString' || method === 'toJSON' ? Reflect.get(base, method) : () => refuse(method); // a log may call those
      },
    });
  }
  return prototype;
}

/** Lets `instanceof` answer for restored errors by their stored names. All other values get the answer that they would have got. */
function hookInstanceOf(): boolean {
  if (isHooked) return true;
  const inherited = Error[Symbol.hasInstance];
  function hasInstance(this: ErrorConstructor, value: object): boolean {
    return inherited.call(this, value) || (restored.has(value) && adopt(value, this.prototype));
  }
  isHooked = Reflect.defineProperty(Error, Symbol.hasInstance, { value: hasInstance, configurable: true, writable: true });
  return isHooked;
}

/** Returns whether a restored error is of a class, and then gives it that prototype unless it has a more exact one. */
function adopt(error: object, prototype: object): boolean {
  const state = restored.get(error);
  const names = namesOf(prototype);
  if (!state || names.length === 0 || names.join() !== state.stored.js.slice(-names.length).join()) return false;
  // A class inside a handler is a new one in each run, with the same source.
  const twin = state.isCertain && chainOf(Object.getPrototypeOf(error)).at(-names.length);
  if (twin && digestOf(twin) !== digestOf(prototype)) return false;
  if (names.length === state.stored.js.length) {
    Reflect.setPrototypeOf(error, prototype);
    state.isCertain ||= digestOf(prototype) === state.stored.source;
  }
  return true;
}

function search(stored: StoredClass): object | undefined {
  if (!lastSearch || performance.now() - lastSearch.at > SEARCH_INTERVAL_MS) {
    lastSearch = { prototypes: loadedPrototypes().map((each) => new WeakRef(each)), at: performance.now() };
  }
  const named = lastSearch.prototypes.flatMap((each) => each.deref() ?? []).filter((each) => namesOf(each).join() === stored.js.join());
  const found = named.find((each) => digestOf(each) === stored.source) ?? named[0];
  if (found) remember(stored, found);
  return found;
}

/** Asks this thread's own inspector, which opens no port and answers at once. Gives nothing where Node.js has or allows none. */
function loadedPrototypes(): object[] {
  const key = Symbol.for('unibus.prototypes');
  try {
    const { Session } = createRequire(process.execPath)('node:inspector') as typeof import('node:inspector');
    const session = new Session();
    session.connect();
    try {
      const ask = (method: string, params: object) => {
        let answer: Record<string, { objectId?: string }> | undefined;
        session.post(method, params, (_, given) => {
          answer = given as typeof answer;
        });
        return (answer?.result ?? answer?.objects)?.objectId;
      };
      const prototypeObjectId = ask('Runtime.evaluate', { expression: 'Error.prototype' });
      const objectId = ask('Runtime.queryObjects', { prototypeObjectId });
      ask('Runtime.callFunctionOn', {
        objectId,
        functionDeclaration: "function () { globalThis[Symbol.for('unibus.prototypes')] = this }",
      });
    } finally {
      session.disconnect();
    }
    return (Reflect.get(globalThis, key) as object[]).filter((each) => classOf(each)?.prototype === each);
  } catch {
    return [];
  } finally {
    Reflect.deleteProperty(globalThis, key);
  }
}

function remember(stored: StoredClass, prototype: object): void {
  const [oldest] = thrown.keys();
  if (oldest !== undefined && thrown.size >= MAX_REMEMBERED) thrown.delete(oldest);
  thrown.set(keyOf(stored), new WeakRef(prototype));
}

function keyOf({ js, source }: StoredClass): string {
  return `${js.join()} ${source}`;
}

/** Returns the prototype of a class of JavaScript, of Node.js or of this package. */
function builtIn(names: string[]): object | undefined {
  const [name = 'Error'] = names;
  const found = /Error$|^DOMException$/.test(name) ? (Reflect.get(OWN_CLASSES, name) ?? Reflect.get(globalThis, name)) : undefined;
  const prototype = typeof found === 'function' ? found.prototype : undefined;
  const isError = prototype === Error.prototype || inherits(prototype, Error.prototype);
  return isError && namesOf(prototype).join() === names.join() ? prototype : undefined;
}

/** Returns the prototypes that have a class, from a given one to the last below `Error`, also that of another realm. */
export function chainOf(prototype: object | null): object[] {
  const chain: object[] = [];
  for (let next = prototype; next && chain.length < MAX_CHAIN; next = Object.getPrototypeOf(next)) {
    const isRoot = Object.getPrototypeOf(next) === null || Object.getPrototypeOf(Object.getPrototypeOf(next)) === null;
    if (!isRoot && classOf(next)) chain.push(next);
  }
  return chain;
}

/** Returns whether a member of a prototype is a value or a getter. */
export function isField(prototype: object, key: string | symbol): boolean {
  return !placeholders.has(prototype) && typeof Object.getOwnPropertyDescriptor(prototype, key)?.value !== 'function';
}

function namesOf(prototype: object): string[] {
  return chainOf(prototype).map(nameOf);
}

function nameOf(prototype: object): string {
  return String(classOf(prototype)?.name).slice(0, 100);
}

function classOf(prototype: object): { name: string; prototype: unknown } | undefined {
  const found = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  return typeof found === 'function' ? found : undefined;
}

function inherits(value: unknown, base: object): boolean {
  return Object.prototype.isPrototypeOf.call(base, value as object);
}

function methodsOf(prototype: object): string[] {
  return Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .filter(([name, { value }]) => name !== 'constructor' && typeof value === 'function')
    .map(([name]) => name);
}

function digestOf(prototype: object): string {
  const digest =
    digests.get(prototype) ??
    createHash('sha256')
      .update(Function.prototype.toString.call(classOf(prototype)))
      .digest('base64url')
      .slice(0, 8);
  digests.set(prototype, digest);
  return digest;
}
