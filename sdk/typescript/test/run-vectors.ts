// Plays the vectors that all three engines share. The head of sdk/run-vectors.json explains them.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { packageRoot, test } from './fixture.js';
import type { Vector } from './replay/vectors.js';

test('each run does what its vector says', async () => {
  const file: { vectors: Vector[] } = JSON.parse(await readFile(join(packageRoot, '../run-vectors.json'), 'utf8'));
  const vectors = file.vectors.filter(({ languages }) => languages?.includes('typescript') ?? true);

  const [traces] = await once(new Worker(new URL('replay/vectors.js', import.meta.url), { workerData: vectors }), 'message');

  assert.deepEqual(traces, Object.fromEntries(vectors.map(({ name, runs }) => [name, runs.map((run) => run.typescript ?? run.does)])));
});
