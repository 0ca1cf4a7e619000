// All that differs between POSIX systems and Windows.
import { Buffer } from 'node:buffer';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { UnibusError } from './errors.js';

export type Environment = Record<string, string | undefined>;

const WINDOWS = process.platform === 'win32';
const JAVA_VARIABLES = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', '_JAVA_OPTIONS', 'UNIBUS_JAVA_OPTS'];

export const HAS_FIFOS = !WINDOWS;
/** The signal that asks a worker to drain. On Windows, no other process can send SIGTERM. */
export const STOP_SIGNAL = WINDOWS ? 'SIGBREAK' : 'SIGTERM';
export const DIRECTORY_ENDING = WINDOWS ? /[/\\]\.?$/ : /\/\.?$/;

export function requirePosix(code: string, feature: string, alternative: string): void {
  if (WINDOWS) throw new UnibusError(code, `${feature} does not work on Windows: ${alternative}, or run this program in WSL`);
}

/** Starts unibus so that Ctrl-C reaches only the program, which may still want the bus while it shuts down. */
export function spawnApart(executable: string, args: readonly string[], env: Environment): ChildProcessWithoutNullStreams {
  const [program, ...rest] = commandLine(executable, args, env);
  // On Windows, the child of a detached launcher would open a window. A hidden console keeps Ctrl-C away too.
  return spawn(program, rest, { env, detached: !WINDOWS || program !== executable, windowsHide: true });
}

/** Returns the command of the bundled package in place of the plain name `unibus`, and any other name or path as it is. */
export function commandLine(executable: string, args: readonly string[], env: Environment): [string, ...string[]] {
  const here: string | undefined = import.meta.url; // a bundler that writes CommonJS leaves none
  if (executable !== 'unibus' || !here?.startsWith('file:')) return [executable, ...args];
  const bundle = join(fileURLToPath(here), '../../bundle');
  const program = join(bundle, WINDOWS ? 'runtime/bin/java.exe' : 'bin/unibus');
  if (!existsSync(program)) return [executable, ...args];
  return [program, ...(WINDOWS ? javaArguments(bundle, args, env) : args)];
}

/** Encodes the arguments, since java.exe expands wildcards, and loses the characters that its code page lacks. */
function javaArguments(bundle: string, args: readonly string[], env: Environment): string[] {
  const hasCollector = JAVA_VARIABLES.some((name) => /-XX:\+Use\w+GC\b/.test(env[name] ?? '')); // Java refuses two
  return [
    `@${join(bundle, 'lib/java.options')}`,
    ...(hasCollector ? [] : ['-XX:+UseSerialGC']),
    ...(env.UNIBUS_JAVA_OPTS?.match(/\S+/g) ?? []),
    '-jar',
    env.UNIBUS_JAR || join(bundle, 'lib/unibus.jar'),
    `--encoded-arguments=${Buffer.from(args.map((each) => `${each}\0`).join('')).toString('base64url')}`,
  ];
}
