// Tests several buses at one real shared gateway.
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { directory, open, sharedGateway, socketPath, test, testBus, until } from './fixture.js';

test('the slots of two buses add up, also at the next gateway', async () => {
  const env = { UNIBUS_PROFILE: await testBus.profile('sharer'), UNIBUS_GATEWAY: socketPath('slots') };
  await using gateway = await sharedGateway(env.UNIBUS_PROFILE, env.UNIBUS_GATEWAY);
  const lost = new Set<string>();
  await using first = await open({ env, log: () => lost.add('first') });
  await using second = await open({ env, log: () => lost.add('second') });
  const room = await first.createRoom();
  let begun = 0;
  const meet = async () => {
    begun++;
    await until(() => begun % 2 === 0);
  };
  const runPair = () => Promise.all(['a', 'b'].map((text) => room.request('meet', text, { wait: true })));
  await room.serve('meet', meet, { concurrency: 1 });
  await assert.rejects(room.serve('meet', meet), { code: 'conflict' });
  await (await second.room(room.roomId)).serve('meet', meet, { concurrency: 1 });
  await runPair();

  await gateway[Symbol.asyncDispose]();
  await until(() => lost.size === 2);
  await using _next = await sharedGateway(env.UNIBUS_PROFILE, env.UNIBUS_GATEWAY);
  await runPair();
  await Promise.all([first.close(), second.close()]); // before their gateway
});

test('saves keep the rules of a private gateway', async () => {
  const folder = await mkdtemp(join(directory, 'saves-'));
  const old = join(folder, 'old');
  await writeFile(old, '', { mode: 0o600 });
  await symlink(old, join(folder, 'link'));
  await using _gateway = await sharedGateway(await testBus.profile('sharer'), socketPath('saves'));
  await using bus = await open({ env: { UNIBUS_GATEWAY: socketPath('saves') } });
  const { files } = await bus.createRoom();
  await files.put(Buffer.from('new'), { name: 'report' });

  await Promise.all(Array.from({ length: 70 }, () => files.get('report', old)));
  await assert.rejects(files.get('report', join(folder, 'link')), { code: 'local-file', message: /is not replaced/ });
  await assert.rejects(files.get('report', join(folder, 'absent/report')), { code: 'local-file', message: /no file or directory/ });
  await assert.rejects(files.put(folder), { code: 'local-file', message: /no regular file/ });
  assert.deepEqual([await readFile(old, 'utf8'), (await stat(old)).mode & 0o777], ['new', 0o600]);
  assert.deepEqual((await readdir(folder)).sort(), ['link', 'old']);
});

test('a download keeps only the right parts of a leftover', async () => {
  const folder = await mkdtemp(join(directory, 'leftovers-'));
  await using _gateway = await sharedGateway(await testBus.profile('sharer'), socketPath('leftovers'));
  await using bus = await open({ env: { UNIBUS_GATEWAY: socketPath('leftovers') } });
  const { files } = await bus.createRoom();
  const content = randomBytes(1 << 20);
  const { id } = await files.put(content, { name: 'report' });
  const hidden = join(folder, `.unibus-${createHash('sha256').update(`${id}/report`).digest('hex').slice(0, 32)}.part`);
  const download = async () => assert(content.equals(await readFile(await files.get('report', join(folder, 'report')))));
  const damaged = Buffer.from(content).fill(0, 300_000, 300_100);

  for (const leftover of [content.subarray(0, 600_000), damaged, Buffer.alloc(2 << 20), Buffer.concat([content, content])]) {
    await writeFile(hidden, leftover);
    await download();
    assert.deepEqual(await readdir(folder), ['report']);
  }
  await writeFile(join(folder, 'other'), 'other');
  await symlink('other', hidden);
  await download();
  assert.equal(await readFile(join(folder, 'other'), 'utf8'), 'other');
});
