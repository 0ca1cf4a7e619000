// For how long a replay holds an outcome for events that stay away. The pasts are so old that an unbounded hold outlasts the test.
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { test } from './fixture.js';
import { linesOf, type Past } from './scripted.js';

const HOUR = 3_600_000;
const HOLD = ['runs.note held true', 'runs.note held false'];

/**
 * Makes a past whose steps are stored if they have an `end`. `+a` begins, `-a` ends, `!a` fails, and a number lets milliseconds pass.
 * `+a<b` is a beginning that has the id of `b` in `counts`.
 */
function pastOf(...script: (string | number)[]): Past {
  const past: Past = { steps: ['other'], events: [] };
  let ageMs = HOUR;
  for (const item of script) {
    if (typeof item === 'number') ageMs += item;
    for (const word of typeof item === 'string' ? item.split(' ') : []) {
      const [name, other] = word.slice(1).split('<');
      const kind = { '+': 'begin', '-': 'end' }[word.charAt(0)] ?? 'fail';
      past.events.push({ kind, use: `1 ${name}`, age_ms: ageMs, ...(other && { counts: `1 ${other}` }) });
      if (word.startsWith('-')) past.steps.push(word.slice(1));
    }
  }
  return past;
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

test('holds: a step in order is held as long as it first took, and then its batch is free', async () => {
  const lines = await replayOf(pastOf('+a +b +c', 20, '-a', HOUR, '-b -c'), inTurn('a', 'b', 'c'));
  assert.deepEqual(lines, [...HOLD, 'finish done']);
});

test('holds: a branch that pauses for less than its rival first took keeps its win', async () => {
  const lines = await replayOf(pastOf('+slow +fast -fast', HOUR, '-slow'), ({ step }) =>
    Promise.race([step('slow', String), pause(1200).then(() => step('fast', String))]),
  );
  assert.deepEqual(lines, [...HOLD, 'finish fast']);
});

test('holds: out of order, a step is held for a short time however long it took', async () => {
  const lines = await replayOf(pastOf('+a +b +c', HOUR, '-a -b -c'), (job) => Promise.all([inTurn('a', 'b')(job), job.step('c', String)]));
  assert.deepEqual(lines, [...HOLD, 'finish ["done","c"]']);
});

test('holds: a late beginning keeps the hold of a step in order, but not out of order', async () => {
  const late = await replayOf(pastOf('+a', 60, '+b -b -a'), ({ step }) =>
    Promise.race([step('a', String), pause(300).then(() => step('b', String))]),
  );
  assert.equal(late.at(-1), 'finish b');

  const past = pastOf('+a', 60, '+b +c -a -b -c');
  assert.equal((await replayOf(past, (job) => Promise.all([inTurn('a', 'b')(job), job.step('c', String)]))).at(-1), 'finish ["done","c"]');
});

test('holds: an unclosed step notes one second beginning after a new one', async () => {
  const past = pastOf('+b -b +a +c +c');
  const lines = await replayOf(past, ({ step }) => Promise.all(['new', 'a', 'b', 'c'].map((name) => step(name, String))));
  assert.match(lines.join(), /runs\.note begin 1 new, begin 1 a(?!, begin)/);
});

test('holds: a step is not held for those that have overtaken it', async () => {
  assert.deepEqual(await replayOf(pastOf('+a', 60, '+b', HOUR, '-b +a<b -a'), inTurn('a', 'b')), ['finish done']);
});

test('holds: an overtaken step still waits for the timer of an earlier run', async () => {
  const lines = await replayOf(pastOf('+a', 60, '+b -b +new -new +a<new -a'), async ({ step }) => {
    await step('new', String);
    return Promise.race([step('a', String), pause(300).then(() => step('b', String))]);
  });
  assert.equal(lines.at(-1), 'finish b');
});

test('holds: a beginning that directly follows a repeated outcome is not late', async () => {
  assert.deepEqual(await replayOf(pastOf('+a +b -a', 60, '+c<a -c -b'), inTurn('b', 'a', 'c')), [...HOLD, 'finish done']);
});

test('holds: a timer that leads to a stored step and then to a new one fires in each replay', async () => {
  const winners: string[] = [];
  await new FakeJob('').run(async (job) => {
    if (winners.length === 0) {
      winners.push(await job.step('alert', () => 'none'));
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
  assert.deepEqual(winners, ['none', 'timer', 'timer']);
});

test('holds: out of order, a stored step without a closing waits only briefly for a late beginning', async () => {
  const past = pastOf(-HOUR, '+a', 60, '+b -b');
  past.steps.push('a');
  const lines = await replayOf(past, (job) => Promise.all([inTurn('a', 'b')(job), job.step('new', String)]));
  assert.deepEqual(lines, [...HOLD, 'runs.note begin 1 new, end 1 a', 'steps.store new', 'finish ["done",""]']);
});

test('holds: a timer passes again, although a step of another branch first began just before it', async () => {
  const lines = await replayOf(pastOf('+slow', 400, '+other +late -late', 20, '-other', HOUR, '-slow'), async ({ step }) => {
    const timed = Promise.race([step('slow', String), pause(400, 'late')]);
    await step('other', String);
    return step(await timed, () => 'new');
  });
  assert.equal(lines.at(-1), 'finish late');
});

test('holds: a deadline over two steps passes again, although it first did so just after the second had begun', async () => {
  for (const past of [
    pastOf('+a', 600, '-a +b', 10, '+late -late', 20, '-b'),
    pastOf('+b +a', 600, '-a +b<a', 10, '+late -late', 20, '-b'),
  ]) {
    const lines = await replayOf(past, async (job) =>
      job.step(await Promise.race([inTurn('a', 'b')(job), pause(610, 'late')]), () => 'new'),
    );
    assert.equal(lines.at(-1), 'finish late');
  }
});

test('holds: a step that never ended works after a short hold', async () => {
  const lines = await replayOf(pastOf('+a +b -b'), inTurn('a', 'b'));
  assert.deepEqual(lines, [...HOLD, 'steps.store a', 'finish done']);
});

test('holds: a step that succeeds closes the retry that a crash has left open', async () => {
  const past = pastOf('+a !a');
  past.events.push({ kind: 'begin', use: '2 a', age_ms: HOUR });
  assert.ok((await replayOf(past, inTurn('a', 'b'))).includes('runs.note end 2 a, begin 1 b'));
});

test('holds: a failed step that now succeeds frees its batch', async () => {
  const lines = await replayOf(pastOf('+a +b !a +c', HOUR, '-b -c'), (job) => Promise.all([job.step('a', String), inTurn('b', 'c')(job)]));
  assert.deepEqual(lines, ['steps.store a', 'finish ["","done"]']);
});

test('holds: a wait in order keeps its hold in a freed batch', async () => {
  const past = pastOf('+nap +a +b -a -b +c -c -nap');
  const lines = await replayOf(past, (job) => {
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
