// Builds the package for `npm install git+URL`. It has the library, the jar and the launcher, and uses the machine's Java.
// npm reads the package.json at the root before it runs this script. With --manifest, this prints that file from the library's own.
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const LIBRARY = join(ROOT, 'sdk/typescript');
const OUTPUT = 'target/npm';

/** @type {{ [field: string]: unknown, type: string, exports: object, devDependencies: { typescript: string } }} */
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

/**
 * npm passes a global option on to the installation that prepares its temporary clone. That would link the command to the clone,
 * which npm deletes later. npm 12 overrides an inherited `-g` there, which leaves its variable empty in place of unset.
 */
function refuseGlobalInstallation() {
  const { npm_config_global: option, npm_config_location: location } = process.env;
  if (option !== 'true' && option !== '' && location !== 'global') return;
  console.error('unibus: npm cannot install this package globally from its sources.');
  console.error('unibus: run `npm pack --allow-git=all git+URL`, and then `npm install -g` with the file that it writes.');
  process.exit(78);
}

/** Installs the compiler below the build, and returns its path. The options override the user's, which npm passes on as variables. */
function installCompiler() {
  const prefix = join(ROOT, 'target/typescript');
  const options = ['--no-save', '--no-dry-run', '--no-package-lock-only', '--ignore-scripts', '--no-audit', '--no-fund'];
  const nativeProgram = ['--include=optional', `--os=${process.platform}`, `--cpu=${process.arch}`];
  run('npm', 'install', '--prefix', prefix, ...options, ...nativeProgram, `typescript@${library.devDependencies.typescript}`);
  return join(prefix, 'node_modules/typescript/bin/tsc');
}

function build() {
  refuseGlobalInstallation();
  const output = join(ROOT, OUTPUT);
  rmSync(output, { recursive: true, force: true });
  run('/bin/sh', join(ROOT, 'packaging/src/bundle/stage.sh'), join(output, 'bundle'));
  run(process.execPath, installCompiler(), '--noCheck', '--types', '', '--outDir', join(output, 'dist'));
  // At the root, this type would apply to all scripts of the repository.
  writeFileSync(join(output, 'package.json'), JSON.stringify({ type: library.type, sideEffects: library.sideEffects }));
  // With exports in a checkout, each script below it would import "unibus" from here, and not from its own node_modules.
  const exports = JSON.parse(JSON.stringify(library.exports).replaceAll('"./dist/', `"./${OUTPUT}/dist/`));
  writeFileSync(join(ROOT, 'package.json'), `${JSON.stringify({ ...manifest(), exports }, null, 2)}\n`);
}

if (process.argv.includes('--manifest')) console.log(JSON.stringify(manifest(), null, 2));
else build();
