import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packageRoot, test } from './fixture.js';

const LISTS = ['core.ts', 'extended.ts'];
const WITHOUT_TESTS = ['all.ts', 'effects.ts', 'fixture.ts', 'list-api.ts', 'scripted.ts', ...LISTS];

test('either core.ts or extended.ts imports each suite', async () => {
  const folder = join(packageRoot, 'test');
  const lists = await Promise.all(LISTS.map((name) => readFile(join(folder, name), 'utf8')));
  const imported = [...lists.join('').matchAll(/^import '\.\/(.+)\.js';$/gm)].map(([, name]) => `${name}.ts`);
  const suites = (await readdir(folder)).filter((name) => name.endsWith('.ts') && !WITHOUT_TESTS.includes(name));

  assert.deepEqual(imported.sort(), suites.sort());
});
