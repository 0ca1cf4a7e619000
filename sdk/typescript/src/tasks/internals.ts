// What the fake queue and the command need of an app, and its users do not.
import type { ConnectOptions } from '../bus.js';
import type { Connection } from './connection.js';
import type { TaskDefinition } from './definition.js';

export interface AppState {
  readonly subject: string;
  readonly options: ConnectOptions;
  readonly definitions: Map<string, TaskDefinition>;
  /** A fake queue puts its own here. */
  connection: Connection;
}

export const appStates = new WeakMap<object, AppState>();

/** Is global, since the file of `unibus work` may import another copy of this package. */
const LOADED = Symbol.for('unibus.loadedApps');
const globals = globalThis as { [LOADED]?: object[] | undefined };

/** Returns the list of the apps that are made while `unibus work` loads its file, and nothing at other times. */
export function loadedApps(): object[] | undefined {
  return globals[LOADED];
}

/** Gives what an import gives, and the apps that it has made. */
export async function withLoadedApps<T>(load: () => Promise<T>): Promise<[T, object[]]> {
  const apps: object[] = [];
  globals[LOADED] = apps;
  try {
    return [await load(), apps];
  } finally {
    globals[LOADED] = undefined;
  }
}
