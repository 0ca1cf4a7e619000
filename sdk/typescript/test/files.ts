import assert from 'node:assert/strict';
import { createReadStream } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { FakeJob } from 'unibus/testing';
import { alice, sharedRoom, test } from './fixture.js';

async function inDirectory(work: (directory: string) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'files-'));
  await work(directory).finally(() => rm(directory, { recursive: true }));
}

test('files pass as paths and as streams', () =>
  inDirectory(async (directory) => {
    const [mine, theirs] = await sharedRoom('files', { history: true });
    const bytes = Buffer.alloc(1_500_000, 'abcdefg');
    const path = join(directory, 'report.pdf');
    await writeFile(path, bytes);
    const report = await mine.files.put(path, { keepMs: 3_600_000 });
    await mine.files.put(createReadStream(path), { name: '../copy' });

    assert.deepEqual((await theirs.page()).messages[0]?.file, {
      id: report.id,
      name: 'report.pdf',
      type: 'application/pdf',
      size: bytes.length,
    });
    assert(bytes.equals(await buffer(theirs.files.read(report.id))));
    assert(bytes.equals(await readFile(await theirs.files.get('../copy', directory))));
    await assert.rejects(theirs.files.get('report.pdf', directory), { code: 'local-file', message: /is not replaced/ });
    await assert.rejects(mine.files.put(createReadStream(`${path}.absent`), { name: 'absent' }), { code: 'ENOENT' });
    await assert.rejects(theirs.files.get('report.pdf', `${directory}/inbox/`), { code: 'local-file', message: /no such directory/ });
    await mine.files.delete('../copy');
    assert.deepEqual(await theirs.files.list(), [await theirs.files.find('report.pdf')]);
    await assert.rejects(buffer(theirs.files.read('../copy')), { code: 'file-not-found' });
  }));

test('a worker that may drop old results keeps them while there is space', async () => {
  const [mine, theirs] = await sharedRoom('files.drop', { queue: true });
  await using _ = await theirs.work('zeros', () => new Uint8Array(1 << 20), { dropOldResults: true });
  for (const body of ['first', 'second']) await (await mine.submit('zeros', body)).result();
  assert.equal((await mine.files.list({ all: true })).length, 2);
});

test('contents and results above their inline limits become files', async () => {
  const [mine, theirs] = await sharedRoom('files.inline', { queue: true });
  await using _ = await theirs.work('echo', (job) => job.text, { inlineLimit: 4 });
  for (const body of ['abc', 'abcd', 'abcde']) {
    assert.equal((await (await mine.submit('echo', body, { inlineLimit: 3 })).result()).text, body);
  }
  assert.deepEqual((await mine.files.list({ all: true })).map((file) => file.size).sort(), [4, 5, 5]);
});

test('jobs and results have any size', () =>
  inDirectory(async (directory) => {
    const [mine, theirs] = await sharedRoom('files.jobs', { queue: true });
    await using _ = await theirs.work('copy', async (job) => {
      const path = join(directory, job.id);
      await writeFile(path, job.chunks());
      await job.replyFile(path, { type: job.type });
      await rm(path);
    });
    const texts = ['small', 'x'.repeat(1 << 20)];
    for (const [index, job] of (await mine.submitAll(texts.map((body) => ({ service: 'copy', body })))).entries()) {
      const { text, type } = await job.result();
      assert(text === texts[index] && type === 'text/plain');
    }
    const kinds = (await mine.files.list({ all: true })).map((file) => file.kind);
    assert.deepEqual(kinds, ['job', 'job']);

    const medium = await mine.submit('nobody', texts[1]);
    const copies = await Promise.all(Array.from({ length: 65 }, async () => (await medium.content()).data.length)); // more than can be streams
    assert.deepEqual(new Set(copies), new Set([1 << 20]));

    const bytes = Buffer.alloc(17 << 20, 'abcdefg');
    const large = await (await mine.submit('copy', bytes)).result();
    assert.throws(() => large.data, { code: 'too-large' });
    assert(bytes.equals(await buffer(large.chunks())));
  }));

test('only a URL names a local file', () =>
  inDirectory(async (directory) => {
    const room = await alice.createRoom('files.paths', { queue: true });
    const path = join(directory, 'private');
    await writeFile(path, 'private');
    const parsed = JSON.parse(JSON.stringify({ service: 'read', path, href: pathToFileURL(path), protocol: 'file:' }));

    await assert.rejects(room.submit('read', parsed), TypeError);
    assert.deepEqual((await new FakeJob('').run(() => parsed)).json(), parsed);
    for (const job of [await room.submit('read', undefined, parsed), ...(await room.submitAll([parsed]))]) {
      assert.equal((await job.content()).text, '');
    }
    await room.files.find((await room.files.put(Buffer.from('other'), { name: 'other' })).id, parsed);
    await using _ = await room.work('read', () => pathToFileURL(path));
    assert.equal((await (await room.submit('read')).result()).text, 'private');
  }));

test('a fake job has the limit of a real one', async () => {
  const job = new FakeJob(new Uint8Array(17 << 20));

  await assert.rejects(
    job.run(({ data }) => data),
    { code: 'too-large' },
  );
  assert.equal((await buffer(job.chunks())).length, job.file?.size);
});
