// For how long a replay holds an outcome for events that stay away. The pasts are so old that a hold in vain outlasts the test.
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { test } from './fixture.js';
import { linesOf, type Past } from './scripted.js';

const HOUR = 3_600_000;
const HOLD = ['runs.note held true', 'runs.note held false'];

const PACED = ['runs.note pace', 'runs.save', 'runs.park', 'cancel'];

/**
 * Makes a past whose steps are stored if they have an `end`. `+a` begins, `-a` ends, and `!a` fails without an error.
 * A number lets milliseconds pass. A beginning is prompt unless it follows a number.
 */
function pastOf(...script: (string | number)[]): Past {
  const past: Past = { steps: ['other'], events: [] };
  let ageMs = HOUR;
  for (const item of script) {
    if (typeof item === 'number') ageMs += item;
    for (const [place, word] of (typeof item === 'string' ? item.split(' ') : []).entries()) {
      const kind = { '+': 'begin', '-': 'end' }[word.charAt(0)] ?? 'fail';
      past.events.push({ kind, use: `1 ${word.slice(1)}`, age_ms: ageMs, ...(kind === 'begin' && { role: 'binds', prompt: place > 0 }) });
      if (kind === 'end') past.steps.push(word.slice(1));
    }
  }
  return past;
}

/** Gives a past as 0.7.0 would have noted it. */
function asOld({ steps, events }: Past): Past {
  return { steps, events: events.map(({ kind, use, age_ms }) => ({ kind, use, age_ms })) };
}

/** Gives what a replay says and logs, except its reads. */
async function replayOf(past: Past, handler: (job: WorkerJob) => unknown): Promise<string[]> {
  return (await linesOf(past, handler)).filter((line) => !/^(runs\.past|steps\.find)/.test(line));
}

/** Returns a handler that runs steps one after another, as a limiter with one permit does. */
function inTurn(...names: string[]): (job: WorkerJob) => Promise<string> {
  return async ({ step }) => {
    for (const name of names) await step(name, String);
    return 'done';
  };
}

test('holds: no step is held for prompt events', async () => {
  assert.deepEqual(await replayOf(pastOf('+a +b +c', 20, '-a', HOUR, '-b -c'), inTurn('a', 'b', 'c')), ['finish done']);
});

test('holds: a branch that pauses keeps its win, also in a past of 0.7.0', async () => {
  const past = pastOf('+slow', 300, '+fast -fast', HOUR, '-slow');
  const race = ({ step }: WorkerJob) => Promise.race([step('slow', String), pause(300).then(() => step('fast', String))]);
  for (const each of [past, asOld(past)]) assert.deepEqual(await replayOf(each, race), [...HOLD, 'finish fast']);
});

test('holds: a fallback of 0.7.0 keeps the hold of its late step after a failed attempt', async () => {
  const past = asOld(pastOf('+stock', 100, '+refund -refund -stock'));
  past.events.push({ kind: 'probe', use: '', age_ms: 0 });
  const lines = await replayOf(past, async ({ step }) => step(await Promise.race([step('stock', String), pause(100, 'refund')]), String));
  assert.deepEqual(lines, [...HOLD, 'finish refund']);
});

test('holds: out of order, a step is not held', async () => {
  const past = pastOf('+a', 60, '+b +c', HOUR, '-a -b -c');
  for (const each of [past, asOld(past)]) {
    const lines = await replayOf(each, (job) => Promise.all([inTurn('a', 'b')(job), job.step('c', String)]));
    assert.deepEqual(lines, ['finish ["done","c"]']);
  }
});

test('holds: a new step waits until an unclosed one has begun again', async () => {
  const lines = await replayOf(pastOf('+a'), ({ step }) => Promise.all([step('new', String), pause(100).then(() => step('a', String))]));
  assert.deepEqual(lines.slice(0, 2), HOLD);
  assert.deepEqual(
    lines.filter((line) => /^(steps|finish)/.test(line)),
    ['steps.store new', 'steps.store a', 'finish ["",""]'],
  );
});

test('holds: a step with a second beginning of 0.7.0 still waits for the timer of an earlier run', async () => {
  const lines = await replayOf(asOld(pastOf('+a', 60, '+b -b +new -new +a -a')), async ({ step }) => {
    await step('new', String);
    return Promise.race([step('a', String), pause(300).then(() => step('b', String))]);
  });
  assert.equal(lines.at(-1), 'finish b');
});

test('holds: a timer that only the hold lets fire starts nothing, and the job is replayed at its first pace', async () => {
  const past = pastOf('+prepare', 7000, '-prepare +card', 1000, '+remind -remind');
  past.steps.push('card');
  const reactions = [({ step }: WorkerJob) => step('invoice', String), () => Promise.reject(new Error('Timed out')), () => 'late'];
  for (const react of reactions) {
    const lines = await replayOf(past, async (job) => {
      await job.step('prepare', String);
      return await Promise.race([job.step('card', String), pause(100).then(() => react(job))]);
    });
    assert.match(lines[1] ?? '', /is replayed once more, at its first pace, since a replay has (begun 'invoice'|ended) during a hold/);
    assert.deepEqual(lines.slice(2), ['runs.note held false', ...PACED]);
  }
});

test('holds: one that lasts 5 s longer than its step first took leads to a paced replay', async () => {
  const lines = await replayOf(pastOf('+card', 10, '+remind -remind -card'), ({ step }) => step('card', String));
  assert.match(lines[1] ?? '', /held 'card' for longer than it first took/);
  assert.deepEqual(lines.slice(2), ['runs.note held false', ...PACED]);
});

test('holds: in a paced replay, each step takes as long as it first took', async () => {
  const past = pastOf('+stock', HOUR, '-stock');
  past.events.push({ kind: 'pace', use: '', age_ms: 0 });
  assert.equal((await replayOf(past, ({ step }) => Promise.race([step('stock', String), pause(100, 'late')]))).at(-1), 'finish late');
});

test('holds: none is for a step that got its permit from another job', async () => {
  const [first, second] = [new FakeJob(''), new FakeJob('')];
  const permit = first.run(({ step }) => step('other', () => pause(50, '')));
  let runs = 0;
  await second.run(async (job) => {
    const { step, sleep } = job;
    if (++runs === 1) await Promise.all([step('a', () => pause(100, '')), permit.then(() => step('b', String))]);
    else await inTurn('a', 'b')(job);
    await sleep('replay', 1);
  });
  assert.equal(runs, 2);
});

test('holds: a timer that leads to a stored step and then to a new one still wins in a replay', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const winners: string[] = [];
  await new FakeJob('').run(async (job) => {
    if (winners.length === 0) {
      winners.push(await job.step('alert', () => 'none', { independent: true }));
      await job.sleep('first replay', 1);
    }
    const work = job
      .step('prepare', () => pause(400, ''))
      .then(() => Promise.all(['x', 'y'].map((name) => job.step(name, () => pause(1200, '')))));
    const winner = await Promise.race([work.then(() => 'work'), pause(1500, 'timer')]);
    winners.push(winner);
    if (winner === 'timer') await inTurn('alert', 'fallback')(job);
    await work;
    await job.sleep('second replay', 1);
  });
  assert.deepEqual([winners[1], winners.at(-1)], ['timer', 'timer']);
});

test('holds: out of order, a stored step without a closing is not held', async () => {
  const past = pastOf('+a', 60, '+b -b');
  past.steps.push('a');
  const lines = await replayOf(past, (job) => Promise.all([inTurn('a', 'b')(job), job.step('new', String)]));
  assert.deepEqual(lines, ['runs.note begin 1 new, end 1 a', 'steps.store new', 'finish ["done",""]']);
});

test('holds: a timer passes again, although a step of another branch first began just before it', async () => {
  const lines = await replayOf(pastOf('+slow', 400, '+other', 0, '+late -late', 20, '-other', HOUR, '-slow'), async ({ step }) => {
    const timed = Promise.race([step('slow', String), pause(400, 'late')]);
    const [, winner] = await Promise.all([step('other', String), timed.then((name) => step(name, () => 'new'))]);
    return winner;
  });
  assert.equal(lines.at(-1), 'finish late');
});

test('holds: a deadline over two steps passes again, although it first did so just after the second had begun', async () => {
  for (const past of [
    pastOf('+a', 600, '-a +b', 10, '+late -late', 20, '-b'),
    asOld(pastOf('+b +a', 600, '-a +b', 10, '+late -late', 20, '-b')),
  ]) {
    const lines = await replayOf(past, async (job) =>
      job.step(await Promise.race([inTurn('a', 'b')(job), pause(610, 'late')]), () => 'new'),
    );
    assert.equal(lines.at(-1), 'finish late');
  }
});

test('holds: a step that never ended is not held for prompt events', async () => {
  const lines = await replayOf(pastOf('+a +b -b'), inTurn('a', 'b'));
  assert.deepEqual(lines, ['steps.store a', 'finish done']);
});

test('holds: nothing waits for the later tries of a step that failed with 0.7.0 and now succeeds', async () => {
  const past = asOld(pastOf('+a +b !a'));
  past.events.push({ kind: 'begin', use: '2 a', age_ms: HOUR }, { kind: 'end', use: '1 b', age_ms: HOUR });
  past.steps.push('b');
  const lines = await replayOf(past, ({ step }) => Promise.all([step('a', String), step('b', String)]));
  assert.deepEqual(lines, ['steps.store a', 'finish ["","b"]']);
});

test('holds: a wait is held for a branch that pauses', async () => {
  const lines = await replayOf(pastOf('+nap +a +b -a -b', 300, '+c -c -nap'), (job) => {
    const steps = inTurn('a', 'b')(job).then(() => pause(300).then(() => job.step('c', String)));
    return Promise.race([job.sleep('nap', 1), steps]);
  });
  assert.equal(lines.at(-1), 'finish c');
});

test('holds: a fake under fake timers and a frozen clock ends its holds, and keeps its winners', async (t) => {
  const [fake, realPause] = [new FakeJob(''), pause];
  const winners: string[] = [];
  const warn = t.mock.method(console, 'warn', () => {});
  t.mock.method(performance, 'now', () => 1000);
  t.mock.timers.enable({ apis: ['setTimeout', 'setImmediate', 'Date'] });
  await fake.run(async (job) => {
    if (winners.length === 0) await Promise.all([job.step('a', String), job.step('b', String)]);
    else await inTurn('a', 'b')(job);
    const fast = realPause(200).then(() => job.step('fast', () => 'fast'));
    winners.push(await Promise.race([job.step('slow', () => fast.then(() => 'slow')), fast]));
    await job.sleep('replay', 1);
  });
  assert.deepEqual([winners, warn.mock.callCount()], [['fast', 'fast'], 0]);
});
