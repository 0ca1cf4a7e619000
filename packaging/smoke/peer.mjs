// The steps of smoke.py that use the Node.js library. Arguments: the command, a room, and the text of its first message.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'unibus';

const HANG_MS = 300_000;
const [executable, subject, text] = process.argv.slice(2);
const content = randomBytes(300_000); // more than a pipe holds
const bus = await connect({ executable });
const room = await bus.room(subject);

const history = [];
for await (const message of room.history()) history.push(message.text);
assert.deepEqual(history, [text]);
console.log('ok message');

await room.serve('echo', (call) => call.text());
const long = text + content.toString('hex');
assert.equal((await room.request('echo', long, { wait: true, timeoutMs: HANG_MS })).text, long);
console.log('ok call');

const queue = await bus.createRoom(`${subject}.jobs`, { queue: true });
await queue.work('approve', async (job) => (await job.ask('approval', job.text, { choices: ['Yes', 'No'] })).text);
const job = await queue.submit('approve', text);
while ((await queue.questions()).length === 0) await sleep(100);
assert.equal((await queue.questions())[0].text, text);
await job.answer('Yes');
assert.equal((await job.result()).text, 'Yes');
console.log('ok job');

await room.files.put(content, { name: '日本語.bin' });
await room.files.get('日本語.bin');
assert.deepEqual(await readFile('日本語.bin'), content);
console.log('ok file');

await bus.close();
