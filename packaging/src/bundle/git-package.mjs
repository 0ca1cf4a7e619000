// Builds the package for `npm install git+URL`. It has the library, the jar and the launcher, and uses the machine's Java.
// npm reads the package.json at the root before it runs this script. With --manifest, this prints that file from the library's own.
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const LIBRARY = join(ROOT, 'sdk/typescript');
const OUTPUT = 'target/npm';

/** @type {{ [field: string]: unknown, type: string, exports: object }} */
const library = JSON.parse(readFileSync(join(LIBRARY, 'package.json'), 'utf8'));

function manifest() {
  const { name, version, description, engines, sideEffects } = library;
  return {
    name,
    version,
    description,
    license: 'SEE LICENSE IN NOTICE',
    engines,
    bin: { unibus: `${OUTPUT}/bundle/bin/unibus` },
    files: [OUTPUT, 'docs', 'NOTICE'],
    sideEffects,
    scripts: { prepare: 'node packaging/src/bundle/git-package.mjs' },
  };
}

/**
 * @param {string} program
 * @param {string[]} args
 */
function run(program, ...args) {
  const { status, error } = spawnSync(program, args, { cwd: LIBRARY, stdio: ['ignore', 'inherit', 'inherit'] });
  if (error) console.error(`unibus: cannot run ${program}: ${error.message}. A build from the sources needs Linux or macOS.`);
  if (status !== 0) process.exit(status ?? 1);
}

function build() {
  const output = join(ROOT, OUTPUT);
  rmSync(output, { recursive: true, force: true });
  run('/bin/sh', join(ROOT, 'packaging/src/bundle/stage.sh'), join(output, 'bundle'));
  run('npm', 'run', 'prepare', '--', '--outDir', join(output, 'dist'));
  // At the root, this type would apply to all scripts of the repository.
  writeFileSync(join(output, 'package.json'), JSON.stringify({ type: library.type, sideEffects: library.sideEffects }));
  // With exports in a checkout, each script below it would import "unibus" from here, and not from its own node_modules.
  const exports = JSON.parse(JSON.stringify(library.exports).replaceAll('"./dist/', `"./${OUTPUT}/dist/`));
  writeFileSync(join(ROOT, 'package.json'), `${JSON.stringify({ ...manifest(), exports }, null, 2)}\n`);
}

if (process.argv.includes('--manifest')) console.log(JSON.stringify(manifest(), null, 2));
else build();
