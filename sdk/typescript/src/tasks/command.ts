// The command `unibus work FILE`.
import { existsSync } from 'node:fs';
import process from 'node:process';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { millisOf } from '../durations.js';
import { UnibusError } from '../errors.js';
import type { App } from './app.js';
import { withLoadedApps } from './internals.js';
import type { RunOptions } from './types.js';

const USAGE = 'unibus work FILE[:EXPORT] [--concurrency N] [--metrics ADDRESS] [--drain DURATION] [--only TASK,...] [--profile PROFILE]';
const OPTIONS = {
  concurrency: { type: 'string' },
  metrics: { type: 'string' },
  drain: { type: 'string' },
  only: { type: 'string', multiple: true },
  profile: { type: 'string' },
  help: { type: 'boolean', short: 'h' },
} as const;
const [FAILED, MISTAKE, BAD_SETUP] = [1, 2, 78];
const SETUP_CODES = ['no-identity', 'bad-options', 'gateway-missing', 'gateway-incompatible', 'invalid-params'];

/** A mistake on the command line. */
class UsageError extends Error {}

/** Runs the app of a file until it is stopped, and gives the exit code. An error of the file itself is thrown, with its stack. */
export async function work(args: string[]): Promise<number> {
  try {
    const { target, profile, help, options } = parsed(args);
    if (help) {
      console.log(`Usage: ${USAGE}`);
      return 0;
    }
    if (profile !== undefined) useProfile(profile);
    const app = await appOf(target);
    const unknown = options.only?.find((name) => !app.tasks.has(name));
    if (unknown !== undefined) throw new UsageError(`${target} has no task '${unknown}': it has ${[...app.tasks.keys()].join(', ')}`);
    if (app.tasks.size === 0) throw new UsageError(`${target} defines no task: let it import the modules that call app.task`);
    await app.run(options);
    return 0;
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof UnibusError)) throw error;
    console.error(`unibus: ${error.message}`);
    if (error instanceof UsageError) return MISTAKE;
    return SETUP_CODES.includes(error.code) ? BAD_SETUP : FAILED;
  }
}

function parsed(args: string[]): { target: string; profile: string | undefined; help: boolean | undefined; options: RunOptions } {
  try {
    const { values, positionals } = parseArgs({ args, options: OPTIONS, allowPositionals: true });
    const { concurrency, metrics, drain, only, profile, help } = values;
    if (positionals.length !== 1 && !help) throw new Error('Name one file with tasks');
    if (concurrency !== undefined && !/^[1-9]\d*$/.test(concurrency))
      throw new Error(`The option --concurrency cannot be '${concurrency}'`);
    const options = {
      concurrency: concurrency === undefined ? undefined : Number(concurrency),
      metrics,
      drainMs: drain === undefined ? undefined : millisOf('--drain', drain.replace(/^\d+$/, '$&s')),
      only: only?.flatMap((list) => list.split(',')).map((name) => name.trim()),
    };
    return { target: positionals[0] ?? '', profile, help, options };
  } catch (error) {
    throw new UsageError(`${Object(error).message}\nUsage: ${USAGE}`);
  }
}

/** Chooses the profile for all that the process connects, as the option of other commands does. */
function useProfile(profile: string): void {
  for (const name of ['UNIBUS_PROFILE_SECRET', 'UNIBUS_IDENTITY', 'UNIBUS_URL', 'UNIBUS_GATEWAY']) delete process.env[name];
  process.env.UNIBUS_PROFILE = profile;
}

async function appOf(target: string): Promise<App> {
  const [, file = '', name] = /^(.*?)(?::([\w$]+))?$/s.exec(target) ?? [];
  if (!existsSync(file)) throw new UsageError(`There is no file ${file}`);
  const [exported, made] = await withLoadedApps(() => load(file));
  const apps = made as App[];
  const exports: Record<string, unknown> = { ...Object(exported.default), ...exported }; // `default` has those of CommonJS
  const candidates = name === undefined ? Object.values(exports) : [exports[name]];
  const chosen = apps.filter((app) => candidates.includes(app));
  const [app, ...others] = chosen.length === 0 && name === undefined ? apps : chosen;
  if (!app)
    throw new UsageError(`${file} has no App${name ? ` as its export ${name}` : ''}: write export const app = new App('shop.jobs')`);
  if (others.length > 0) throw new UsageError(`${file} has several apps: name the export of one, as in ${file}:app`);
  return app;
}

async function load(file: string): Promise<Record<string, unknown>> {
  try {
    return await import(pathToFileURL(file).href);
  } catch (error) {
    if (Object(error).code !== 'ERR_UNKNOWN_FILE_EXTENSION' || !/\.[cm]?ts$/.test(file)) throw error;
    const advice = "use Node.js 22.18 or newer, name the compiled file, or set NODE_OPTIONS='--import tsx'";
    throw new UsageError(`Node.js ${process.versions.node} cannot run TypeScript: ${advice}`);
  }
}
