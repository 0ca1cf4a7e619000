// Carries out the commands that Driver.java describes with the TypeScript library. Its argument is the profile.
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { CallError, connect } from 'unibus';

function parse(word) {
  const [type, digits] = word.split(':');
  return { type, data: Buffer.from(digits, 'hex') };
}

function start(word) {
  if (word === 'saved') return { saved: 'reader', from: 'now' };
  return /^\d+$/.test(word) ? { after: Number(word) } : { from: word };
}

const show = ({ type, data }) => `${type}:${Buffer.from(data).toString('hex')}`;
const showMessage = (message) => `${message.position} ${message.sender} ${show(message)}`;
const showInstance = ({ endpoint, services }) => `${endpoint} [${services.map(({ name }) => name)}]`;

const handlers = {
  echo(call, say) {
    say(call.caller.endpoint, call.headers.trace);
    return call.bytes();
  },
  async *count(call) {
    const count = Number(await call.text());
    for (let number = 0; number < count; number++) yield String(number);
  },
  async mirror(call) {
    for await (const part of call) await call.send(part);
    return 'bye';
  },
  refuse() {
    throw new CallError('not-found', 'no such build');
  },
  crash() {
    throw new Error('a fault of the handler');
  },
  async hang(call, say) {
    const interrupted = once(call.signal, 'abort').then(() => say('interrupted'));
    await call.send('began');
    await interrupted;
  },
  echoJob(job, say) {
    say(job.id, job.attempt, job.submitter, show(job));
    return job.data;
  },
};

const roomCommands = {
  async publish({ room, say }, content) {
    say((await room.publish(parse(content))).position);
  },
  async subscribe({ room, say, signal }, where) {
    const messages = await room.subscribe({ ...start(where), signal });
    say('open');
    for await (const message of messages) say(showMessage(message));
  },
  async history({ room, say }, where) {
    for await (const message of room.history(start(where))) say(showMessage(message));
  },
  async serve({ room, say, signal }, name) {
    const service = await room.serve(name, (call) => handlers[name](call, say), { signal });
    say('open');
    await service.closed;
  },
  async request({ room, say, signal }, name, content, millis) {
    const reply = await room.request(name, parse(content), { timeoutMs: Number(millis), headers: { trace: 't-1' }, signal });
    say(reply.worker.endpoint, show(reply));
  },
  async stream({ room, say, signal }, name, content, millis) {
    for await (const part of room.stream(name, parse(content), { timeoutMs: Number(millis), signal })) say(show(part));
  },
  async chat({ room, say, signal }, name, ...contents) {
    const call = await room.call(name, { signal });
    for (const content of contents) {
      await call.send(parse(content));
      say(show((await call.next()).value));
    }
    await call.finish();
    for await (const part of call) say(show(part));
  },
  async present({ room, say }) {
    for (const instance of await room.present()) say(showInstance(instance));
  },
  async presence({ room, say, signal }) {
    const events = await room.presence({ signal });
    say('open');
    for await (const { kind, instance } of events) say(kind, showInstance(instance));
  },
  async work({ room, say, signal }, name) {
    const service = await room.work(name, (job) => (name === 'refuse' ? handlers.refuse() : handlers.echoJob(job, say)), { signal });
    say('open');
    await service.closed;
  },
  async submit({ room, say, signal }, name, content, key) {
    const job = await room.submit(name, parse(content), { key, attempts: 1 });
    say(job.id);
    const result = await job.result({ signal });
    say(result.worker, show(result));
  },
  async jobs({ room, say }) {
    for (const job of await room.jobs()) say(job.id, job.state);
  },
};

async function carryOut(bus, signal, [number, command, target, ...words]) {
  const say = (...report) => console.log([number, ...report].join(' '));
  try {
    if (command === 'whoami') {
      say(bus.endpoint);
    } else if (command === 'create' || command === 'create-queue') {
      const history = { maxAgeMs: 3_600_000, maxBytes: 16 << 20 };
      const room = await bus.createRoom(undefined, { history, queue: command === 'create-queue' });
      await room.invite(target);
      say(room.roomId);
    } else {
      await roomCommands[command]({ room: await bus.room(target), say, signal }, ...words);
    }
  } catch (error) {
    if (error instanceof CallError) say('error', error.code, error.ran);
    else if (error !== signal.reason) say('unexpected', error);
  }
  say('end');
}

const bus = await connect({ profile: process.argv[2] });
const tasks = new Map();
for await (const line of createInterface({ input: process.stdin })) {
  const words = line.split(' ');
  if (words[1] === 'stop') {
    tasks.get(words[0]).abort();
  } else {
    const task = new AbortController();
    tasks.set(words[0], task);
    void carryOut(bus, task.signal, words);
  }
}
await bus.close();
