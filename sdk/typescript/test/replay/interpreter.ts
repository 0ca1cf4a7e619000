// Runs the generated handlers of ReplayIT, and reports what happens. Op.java describes them, and ProcessInterpreter.java the lines.
import { type Bus, CallError, type ChildJob, PermanentError, type WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { ask, obey, outcomeOf, say } from './lines.js';

type Child = { id: number; service: string; stamp: number };
type Step = { op: 'Step'; id: number; name: string; keepsFailure: boolean; attempts: number; emits: boolean; body: Op[] };
type Spawn = { op: 'Spawn'; id: number; name: string; naming: string; children: Child[]; later: Child[] };
type Call =
  | Step
  | Spawn
  | { op: 'Sleep'; id: number; name: string; millis: number }
  | { op: 'Join'; id: number; spawn: number; millis: number | null; raises: boolean }
  | { op: 'Wait'; id: number; name: string; millis: number | null; sending: string }
  | { op: 'Ask'; id: number; name: string; millis: number | null }
  | { op: 'Hazard' | 'Misuse'; id: number };
type Op =
  | Call
  | { op: 'If'; call: number; contains: string; body: Op[]; otherwise: Op[] }
  | { op: 'Try'; body: Op[]; recovery: Op[]; rethrows: boolean }
  | { op: 'Added'; step: Step }
  | { op: 'All'; blocks: Op[][] };
type Answer = { name: string; text: string; comment: string };
type Script = { seed: number; allow: string[]; signals: string[]; answers: Answer[]; handler: Op[] };

const fakes = new Map<number, FakeJob>();

function meet(job: WorkerJob, [fate, text = '']: string[]): unknown {
  if (fate === 'OK') return text;
  if (fate === 'INVALID') return new Date();
  if (fate === 'LARGE') return 'x'.repeat(17 << 20);
  if (fate === 'LOSE') job.giveUp();
  throw new (fate === 'FAIL' ? PermanentError : CallError)(text, 'as planned');
}

async function handle(job: WorkerJob): Promise<string> {
  const { seed, allow, handler } = job.json<Script>();
  const [run, ...changes] = (await ask(seed, 0, 'run')).map(Number);
  const outcomes = new Map<number, string>();
  const children = new Map<number, ChildJob[]>();

  async function block(ops: Op[]): Promise<void> {
    for (const op of ops) {
      if (op.op === 'If') {
        await block(outcomes.get(op.call)?.includes(op.contains) ? op.body : op.otherwise);
      } else if (op.op === 'Try') {
        await block(op.body).catch(async (error) => {
          await block(op.recovery);
          if (op.rethrows) throw error;
        });
      } else if (op.op === 'Added') {
        if (changes.includes(op.step.id)) await observe(op.step);
      } else if (op.op === 'All') {
        for (const end of await Promise.allSettled(op.blocks.map(block))) if (end.status === 'rejected') throw end.reason;
      } else {
        await observe(op);
      }
    }
  }

  async function observe(op: Call): Promise<void> {
    say(0, seed, run, 'begin', op.id, '-');
    try {
      outcomes.set(op.id, String((await call(op)) ?? '-'));
      say(0, seed, run, 'end', op.id, outcomes.get(op.id));
    } catch (error) {
      say(0, seed, run, 'end', op.id, outcomeOf(error));
      throw error;
    }
  }

  async function call(op: Call): Promise<unknown> {
    switch (op.op) {
      case 'Step':
        return job.step(op.name, () => work(op), { keepFailure: op.keepsFailure, attempts: op.attempts, backoffMs: 1 });
      case 'Join': {
        const joined = children.get(op.spawn) ?? [];
        if (op.raises) return `[${(await job.join(joined)).map(({ text }) => text)}]`;
        const ends = await job.joinSettled(joined, { timeoutMs: op.millis ?? undefined });
        return `[${ends.map(({ result, error }) => result?.text ?? outcomeOf(error))}]`;
      }
      case 'Wait': {
        const options = { timeoutMs: op.millis ?? undefined, allow: op.sending === 'BY_FORMER_MEMBER' ? allow : undefined };
        return (await job.waitForSignal(op.name, options))?.text ?? 'none';
      }
      case 'Ask': {
        const version = changes.filter((id) => id === op.id).length;
        const answer = await job.ask(op.name, `v${version}`, {
          choices: ['Yes'],
          timeoutMs: version ? undefined : (op.millis ?? undefined),
        });
        return answer ? `${answer.text}-${answer.comment}` : 'none';
      }
      case 'Spawn':
        return void children.set(op.id, await spawn(op));
      case 'Sleep':
        return job.sleep(op.name, op.millis);
      case 'Misuse':
        return job.progress('x'.repeat(300));
      case 'Hazard':
        return meet(job, await ask(seed, run, 'work', op.id));
    }
  }

  async function work({ id, emits, body }: Step): Promise<unknown> {
    if (emits) await job.emit(`<${id}`);
    await block(body);
    const value = meet(job, await ask(seed, run, 'work', id));
    if (emits) await job.emit(`${id}>`);
    return value;
  }

  function spawn(op: Spawn): Promise<ChildJob[]> {
    const list = changes.includes(op.id) ? op.later : op.children;
    const requests = new Map(list.map(({ id, service, stamp }) => [`k${id}`, { service, body: `${seed} ${id} ${stamp}`, backoffMs: 1 }]));
    if (op.naming !== 'SINGLE') return job.spawnAll(op.name, op.naming === 'BY_KEY' ? requests : requests.values());
    return Promise.all([...requests.values()].map(({ service, body, ...options }) => job.spawn(op.name, service, body, options)));
  }

  await block(handler).finally(() => ask(seed, run, 'over'));
  return 'done';
}

async function child(job: WorkerJob): Promise<unknown> {
  const [seed, id] = job.text.split(' ');
  return meet(job, await ask(seed, 0, 'work', id));
}

function runFake(content: string): Promise<string> {
  const { seed, signals, answers: prepared }: Script = JSON.parse(content);
  const fake = fakes.get(seed) ?? new FakeJob(content, { children: { child } });
  if (!fakes.has(seed)) for (const { name, text, comment } of prepared) fake.answer(name, text, { comment });
  fakes.set(seed, fake);
  for (const name of signals) fake.sendSignal(name, 'yes');
  return fake.run(handle).then(({ text }) => text, outcomeOf);
}

async function workIn(bus: Bus, room: string): Promise<string> {
  const queue = await bus.room(room);
  for (const service of ['child', 'twin']) await queue.work(service, child);
  await queue.work('handler', handle, { concurrency: 64 });
  return '-';
}

await obey((bus, command, argument) => (command === 'work' ? workIn(bus, argument) : runFake(argument)));
