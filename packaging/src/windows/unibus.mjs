#!/usr/bin/env node
// The command `unibus` of the npm package for Windows. Node.js ends the child if this process is killed.
import { spawnSync } from 'node:child_process';
import { commandLine } from '../../dist/platform.js';

if (process.argv[2] === 'work' && /\.[cm]?[jt]s(:[\w$]+)?$/.test(process.argv[3] ?? '')) {
  process.argv.splice(2, 1);
  await import('../../dist/work.js'); // which ends this process
}

process.on('SIGINT', () => {}); // Java gets Ctrl-C too, and decides when to end
const [program, ...args] = commandLine('unibus', process.argv.slice(2), process.env);
const { status, error } = spawnSync(program, args, { stdio: 'inherit' });
if (error) console.error(`unibus: cannot start Java (${error.code}): shorten the arguments, or install unibus again`);
process.exitCode = status ?? 78;
