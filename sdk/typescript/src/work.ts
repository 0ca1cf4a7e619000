// The entry `unibus/work`, which runs `unibus work` with the arguments of this process.
import process from 'node:process';
import { work } from './tasks/command.js';

// The file's own pools and timers would keep the process running.
process.exit(await work(process.argv.slice(2)));
