// The official TypeScript client, for McpClientsIT: client.mjs UNIBUS [OPTION...]
// Prints "ready", and begins a long call at a line of input. Prints "progress" for each notice of that call.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';

const [unibus, ...options] = process.argv.slice(2);
const STEPS = 12;

async function connect(words, mode) {
  const client = new Client({ name: 'test', version: '1' }, { versionNegotiation: { mode } });
  await client.connect(new StdioClientTransport({ command: unibus, args: ['mcp', ...words, ...options], env: process.env }));
  return client;
}

async function use(client, name, input, onprogress) {
  const result = await client.callTool({ name, arguments: input }, { onprogress });
  assert.ok(!result.isError, JSON.stringify(result));
  return result.structuredContent ?? result.content[0].text;
}

async function toolsOf(client) {
  return (await client.listTools()).tools.map((tool) => tool.name);
}

async function callLong(everything) {
  // Counted at the transport, since the client drops notices that it reads together with their result.
  const steps = [];
  const receive = everything.transport.onmessage;
  everything.transport.onmessage = (message, extra) => {
    if (message.method === 'notifications/progress') steps.push(message.params.progress);
    receive(message, extra);
  };
  const text = await use(everything, 'trigger-long-running-operation', { duration: 6, steps: STEPS }, () => console.log('progress'));
  assert.match(text, /completed/);
  assert.deepEqual(
    steps,
    Array.from({ length: STEPS }, (_, index) => index + 1),
  );
}

async function useRooms(rooms) {
  const listed = await use(rooms, 'rooms', {});
  assert.deepEqual(listed.rooms.map((room) => room.room).sort(), ['queue', 'team']);
  const { members } = await use(rooms, 'who', { room: 'team' });
  assert.ok(members.find((member) => member.name === 'Owner').services.some((offer) => offer.service === 'shout'));

  await use(rooms, 'send', { room: 'team', text: 'from TypeScript' });
  let page = { messages: [] };
  while (!page.messages.some((message) => message.untrusted.text === 'FROM TYPESCRIPT' && message.sender.name === 'Owner')) {
    page = await use(rooms, 'read', { room: 'team', cursor: page.cursor, wait_seconds: 30 });
    assert.notEqual(page.messages.length, 0);
  }

  const reply = await use(rooms, 'call', { room: 'team', service: 'shout', text: 'call' });
  assert.deepEqual([reply.worker.name, reply.untrusted.text], ['Owner', 'CALL']);
  const { job } = await use(rooms, 'submit_job', { room: 'queue', service: 'shout', text: 'job', wait_seconds: 0 });
  const done = await use(rooms, 'read', { room: 'queue', job_id: job.id, wait_seconds: 50 });
  assert.equal(done.job.untrusted.text, 'JOB');
  assert.ok((await rooms.callTool({ name: 'read', arguments: { room: 'other' } })).isError);
}

const everything = await connect(['connect', 'team', 'everything'], 'legacy');
const rooms = await connect(['rooms', '--room', 'team', '--room', 'queue'], { pin: '2026-07-28' });
try {
  assert.ok((await toolsOf(everything)).includes('echo'));
  assert.equal(await use(everything, 'echo', { message: 'before' }), 'Echo: before');
  assert.equal(rooms.getNegotiatedProtocolVersion(), '2026-07-28');
  const valueTools = ['list_values', 'get_value', 'put_value', 'delete_value'];
  assert.deepEqual(await toolsOf(rooms), ['rooms', 'who', 'send', 'read', 'call', 'submit_job', ...valueTools]);
  let notices = 0;
  await use(rooms, 'read', { room: 'queue', wait_seconds: 3 }, () => notices++);
  assert.notEqual(notices, 0);

  console.log('ready');
  await once(process.stdin, 'data');
  await callLong(everything);
  assert.equal(await use(everything, 'echo', { message: 'after' }), 'Echo: after');
  await useRooms(rooms);
} finally {
  await Promise.all([everything.close(), rooms.close()]);
}
