import assert from 'node:assert/strict';
import { once } from 'node:events';
import { RetryAfterError } from 'unibus';
import { type AgentOptions, agent, approve, currentTurn, idempotencyKey, type Turn } from 'unibus/agents';
import { FakeConversation, FakeJob } from 'unibus/testing';
import { sharedRoom, test, until } from './fixture.js';
import { linesOf, NEW } from './scripted.js';

/** Says what it remembers. */
async function recite(turn: Turn<string>): Promise<string[]> {
  await turn.model((say) => say([...turn.history, turn.prompt].join('|')));
  return [turn.prompt];
}

async function recited(conversation: FakeConversation, text: string): Promise<string> {
  return (await new FakeJob(text, { conversation }).run(agent(recite))).text;
}

/** Runs tools side by side under one name, and gives what the model would learn. */
async function resultsOf(job: FakeJob, ...tools: (() => unknown)[]): Promise<unknown[]> {
  let results: unknown[] = [];
  await job.run(
    agent(async (turn) => {
      results = await Promise.all(tools.map((work) => turn.tool('pay', '{}', work)));
      await turn.model((say) => say('Done.'));
    }),
  );
  return results;
}

function refusal(status: number, message = 'secret'): Promise<never> {
  return Promise.reject(Object.assign(new Error(message), { status }));
}

test('a queue keeps a conversation, and a payment that ends after a Stop', async () => {
  const [queue] = await sharedRoom('agents.memory', { queue: true });
  let isPaying = false;
  const pay = async () => {
    await approve('Pay?');
    isPaying = true;
    await once(currentTurn().job.signal, 'abort');
  };
  const reply = async (turn: Turn<string>) => {
    if (turn.prompt === 'Pay') await turn.tool('pay', `${turn.group}`, pay);
    return await recite(turn);
  };
  await using _ = await queue.work('support', agent(reply));
  const send = (text: string) => queue.submit('support', text, { group: 'anna' });

  await queue.submit('other', '', { group: 'annabel' });
  await send('Hello');
  const stopped = await send('Pay');
  await until(async () => Boolean(await stopped.question()));
  assert.equal((await queue.jobs({ group: 'anna', limit: 1 }))[0]?.id, stopped.id);
  await stopped.answer('Approve');
  await until(() => isPaying);
  await stopped.cancel();

  const { text } = await (await send('And?')).result();
  assert.equal(text, 'Hello|Pay\n[Your reply to this was interrupted. pay(anna) was completed.]\n\nAnd?');
  const [first, second] = await queue.conversation('anna').turns();
  assert.deepEqual([first?.messages, second?.state], [['Hello'], 'interrupted']);
  assert.equal((await queue.conversations())[0]?.turns, 3);
  assert.equal((await queue.present()).flatMap(({ services }) => services)[0]?.description, 'agent');
  assert.equal(await queue.conversation('anna', 'support').delete(), true);
  assert.deepEqual(await queue.conversations(), []);
});

test('an agent fails with the refusal of a queue that needs an upgrade', async () => {
  assert.deepEqual(await linesOf(NEW, agent(recite)), ['finish queue-not-upgraded permanent']);
});

test('a turn waits out a busy model, and keeps only the text of the last try', async () => {
  const lost = new TypeError('terminated', { cause: { code: 'UND_ERR_SOCKET' } });
  const faults = [() => refusal(429), () => refusal(503), () => Promise.reject(lost)];
  const reply = (turn: Turn) => turn.model((say) => say(`${faults.length} left`).then(faults.shift()));
  const job = new FakeJob('');

  assert.equal((await job.run(agent(reply))).text, '0 left');
  assert.match(job.reports.join('|'), /was delayed by [^|]+\|$/);
  await assert.rejects(new FakeJob('').run(agent((turn) => turn.model(() => refusal(429)))), {
    code: 'model-unavailable',
    message: /^(?!.*secret).*429/,
  });
});

test('a swallowed error of the model fails the turn, unless a fallback answers', async () => {
  const failing = (turn: Turn) => turn.model(() => refusal(401));
  const job = new FakeJob('');

  await assert.rejects(job.run(agent((turn) => failing(turn).catch(() => []))), { status: 401 });
  assert.equal((await job.run(agent((turn) => failing(turn).catch(() => turn.model((say) => say('Hi')))))).text, 'Hi');
  assert.deepEqual(Object.keys(job.steps), ['model 1', 'finish turn']);
  assert.equal((await job.run(agent(failing))).text, 'Hi');
});

test('a history that is too long for the model is halved', async () => {
  const conversation = new FakeConversation();
  for (const text of ['a'.repeat(20), 'b']) await recited(conversation, text);
  const overflows = agent((turn) => turn.model(() => refusal(400, 'The context is too long.')));
  const job = new FakeJob('c', { conversation });

  await assert.rejects(job.run(overflows), { name: 'RetryAfterError', delayMs: 0 });
  assert.equal((await job.run(agent(recite))).text, 'b|c');
  await assert.rejects(new FakeJob('').run(overflows), { name: 'PermanentError', code: 'context-too-long' });
});

test('equal calls of a tool have their own approvals and keys, which last through retries and sleeps', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const keys = new Set<string>();
  const pay = async () => {
    await approve('Pay?');
    const isFirstTry = !keys.has(idempotencyKey());
    keys.add(idempotencyKey());
    if (isFirstTry) throw new RetryAfterError('busy', 'The bank is busy', 30_000);
    await currentTurn().job.sleep(idempotencyKey(), 60_000);
    return 'Paid';
  };
  const job = new FakeJob('');
  job.answer('pay', 'Approve');
  job.answer('pay', 'Approve');
  job.answer('pay', 'Decline', { comment: 'Enough.' });

  assert.deepEqual(await resultsOf(job, pay, pay, pay), ['Paid', 'Paid', 'Error: Declined. Enough.']);
  assert.deepEqual([keys.size, job.asked.length], [2, 3]);
  for (const call of warn.mock.calls) assert.doesNotMatch(call.arguments[0], / pace/);
});

test('a large result of a tool reaches the model, but not the conversation', async () => {
  const conversation = new FakeConversation();
  const look = agent(async (turn: Turn<string>) => {
    const image = String(await turn.tool('screenshot', '{}', () => 'x'.repeat(4_000_000)));
    await turn.model((say) => say(String(image.length)));
    return [image];
  });

  assert.equal((await new FakeJob('look', { conversation }).run(look)).text, '4000000');
  assert.ok((await new FakeJob('again', { conversation }).run(agent(recite, { recallBytes: 8 << 20 }))).text.length < 1000);
});

test('the model learns the outcome of a tool, whatever that returns or throws', async () => {
  const results = await resultsOf(
    new FakeJob(''),
    () => ({ at: new Date(0), id: 7n }),
    () => [Buffer.of(255), Uint8Array.of(0, 255).subarray(1), Uint8Array.of(255).buffer],
    () => Promise.reject(new RetryAfterError('closed', 'Closed today', 86_400_000)),
    () => approve('Pay?', { timeoutMs: 1000 }),
  );

  assert.deepEqual(results, [
    { at: '1970-01-01T00:00:00.000Z', id: '7' },
    ['/w==', '/w==', '/w=='],
    'Error: Closed today',
    'Error: Nobody has approved it in time.',
  ]);
});

test('a result that cannot be stored fails the job, and the next turn learns of the effect', async () => {
  const conversation = new FakeConversation();
  const secret = () => ({ toJSON: () => assert.fail('hunter2') });

  await assert.rejects(
    resultsOf(new FakeJob(''), () => 'x'.repeat(17 << 20)),
    { code: 'too-large' },
  );
  await assert.rejects(resultsOf(new FakeJob('', { conversation }), secret), { code: 'invalid-value', message: /^(?!.*hunter2)/ });
  assert.match(await recited(conversation, 'And?'), /pay\({}\) was completed/);
});

test('a retry does not repeat a tool whose result was lost', async (t) => {
  for (const result of ['x'.repeat(17 << 20), { toJSON: () => assert.fail('hunter2') }]) {
    const [job, pay] = [new FakeJob(''), t.mock.fn(() => result)];
    const approved = () => approve('Pay?').then(pay);
    job.answer('pay', 'Approve');

    await assert.rejects(resultsOf(job, approved), /was completed, but/);

    assert.deepEqual(await resultsOf(job, approved), ['The tool was completed, but its result is lost: it could not be stored.']);
    assert.equal(pay.mock.callCount(), 1);
  }
});

test('a deployment asks its question after the open one', async () => {
  const job = new FakeJob('');
  const ask = (text: string) => resultsOf(job, () => approve(text));

  for (const text of ['Pay?', 'Pay now?']) await assert.rejects(ask(text), /call answer/);
  for (const _ of [1, 2]) job.answer('pay', 'Approve');
  await ask('Pay now?');

  assert.equal(job.asked.map(({ text }) => text).join(' '), 'Pay? Pay now?');
});

test('a turn that says nothing fails', async () => {
  for (const reply of [(turn: Turn) => turn.model(() => []), async () => []])
    await assert.rejects(new FakeJob('').run(agent(reply)), { name: 'PermanentError', code: 'empty-answer' });
});

test('a tool is not tried again after a fallback inside it', async () => {
  const calls: string[] = [];
  const card = () => {
    calls.push('card');
    throw new Error('declined');
  };
  const pay = async () => {
    const { job } = currentTurn();
    await job.step('card', card).catch(() => job.step('invoice', () => calls.push('invoice')));
    throw new RetryAfterError('busy', 'The mail server is busy.', 1000);
  };

  assert.deepEqual(await resultsOf(new FakeJob(''), pay), ['Error: The mail server is busy.']);
  assert.deepEqual(calls, ['card', 'invoice']);
});

test('only the log has the text of an error that a tool has not chosen', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  class PoolError extends Error {}
  const connect = () => Promise.reject(new PoolError('hunter2'));

  const results = await resultsOf(
    new FakeJob(''),
    connect,
    () => Promise.reject('hunter2'),
    () => currentTurn().tool('connect', '{}', connect),
    () => currentTurn().model(() => refusal(401, 'hunter2')),
  );

  assert.deepEqual(results, ['Error: PoolError', 'Error: string', 'Error: PoolError', 'Error: Error']);
  assert.equal(warn.mock.calls.filter((call) => /hunter2/.test(call.arguments[0])).length, 4);
});

test('a tool that is a generator runs to its end', async () => {
  function* count() {
    yield* [1, 2];
  }
  async function* ask() {
    yield 'begun';
    await approve('Pay?', { timeoutMs: 1000 });
  }

  assert.deepEqual(await resultsOf(new FakeJob(''), count, ask), [[1, 2], 'Error: Nobody has approved it in time.']);
});

test('a tool that swallows its wait or its decline is not completed', async () => {
  const conversation = new FakeConversation();
  const job = new FakeJob('', { conversation });
  const careless = () => approve('Pay?').catch(() => 'No');
  const state = async () => (await conversation.turns())[0]?.calls[0]?.state;

  await assert.rejects(resultsOf(job, careless), /call answer\('pay'/);
  assert.equal(await state(), 'asking');
  job.answer('pay', 'Decline');
  assert.deepEqual([await resultsOf(job, careless), await state()], [['Error: Declined.'], 'failed']);
});

test('a call that was declined or has timed out has no effect, although its replay would not ask', async () => {
  for (const hasStep of [false, true]) {
    for (const answers of [[], ['Decline'], ['Approve'], ['Approve', 'Decline']]) {
      const job = new FakeJob('');
      for (const answer of answers) job.answer('pay', answer);
      const questions = answers[0] === 'Approve' ? 2 : 1;
      const pay = async () => {
        if (hasStep) await currentTurn().job.step('read', () => 48);
        for (let number = 0; number < questions && job.asked.length < questions; number++) await approve('Pay?', { timeoutMs: 1000 });
        return 'Paid';
      };

      const expected = answers.includes('Decline') ? 'Error: Declined.' : 'Error: Nobody has approved it in time.';
      assert.deepEqual(await resultsOf(job, pay), [expected]);
    }
  }
});

test('a tool does not run while its question is open', async (t) => {
  const job = new FakeJob('');
  const pay = t.mock.fn(() => 'Paid');

  await assert.rejects(
    resultsOf(job, () => approve('Pay?')),
    /call answer/,
  );
  await assert.rejects(resultsOf(job, pay), /call answer/);
  assert.equal(pay.mock.callCount(), 0);
  job.answer('pay', 'Approve');
  assert.deepEqual(await resultsOf(job, pay), ['Paid']);
});

test('the steps of a declined call give no values to the next call', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const job = new FakeJob('');
  job.answer('pay', 'Decline');
  job.answer('pay', 'Approve');
  const pay = async (order: string) => await approve(`Pay ${await currentTurn().job.step('read', () => order)}?`);

  await job.run(
    agent(async (turn) => {
      for (const order of ['17', '18']) await turn.tool('pay', order, () => pay(order));
      await turn.model((say) => say('Done.'));
    }),
  );

  assert.deepEqual(
    job.asked.map(({ text }) => text),
    ['Pay 17?', 'Pay 18?'],
  );
});

test('a declined call with a step leaves the tools beside it alone', async () => {
  const job = new FakeJob('');
  job.answer('pay', 'Decline');
  job.answer('pay', 'Approve');
  const pay = () =>
    currentTurn()
      .job.step(idempotencyKey(), () => 48)
      .then((amount) => approve(`Pay ${amount}?`))
      .then(() => 'Paid');

  assert.deepEqual(await resultsOf(job, pay, () => 'A lamp', pay), ['Error: Declined.', 'A lamp', 'Paid']);
});

test('a question that cannot be asked is not kept', async () => {
  const job = new FakeJob('');
  job.answer('pay', 'Approve');

  await assert.rejects(
    resultsOf(job, () => approve('')),
    { code: 'invalid-question' },
  );
  assert.deepEqual(await resultsOf(job, () => approve('Pay?').then(() => 'Paid')), ['Paid']);
});

test('a decline is final, and an approval counts only for its text', async () => {
  const [haggling, changing] = [new FakeJob(''), new FakeJob('')];
  haggling.answer('pay', 'Decline');
  for (const job of [haggling, changing, changing, changing]) job.answer('pay', 'Approve');

  assert.deepEqual(await resultsOf(haggling, () => approve('Pay all?').catch(() => approve('Pay half?'))), ['Error: Declined.']);
  await assert.rejects(
    resultsOf(changing, () => approve(`Pay ${changing.asked.length}?`)),
    { code: 'question-changed' },
  );
  assert.deepEqual([haggling.asked.length, changing.asked.length], [1, 3]);
});

test('a turn without messages hides no earlier one', async () => {
  const conversation = new FakeConversation();
  await recited(conversation, 'a');
  await resultsOf(new FakeJob('spam', { conversation }));

  assert.equal(await recited(conversation, 'b'), 'a|b');
});

test('a tool has no effect unless its note is stored', async () => {
  const conversation = new FakeConversation();
  const job = new FakeJob('', { conversation });
  let payments = 0;
  const reply = async (turn: Turn) => {
    await conversation.delete();
    await turn.tool('pay', '{}', () => payments++).catch(() => {});
  };

  await assert.rejects(job.run(agent(reply)), { code: 'conversation-deleted' });
  assert.deepEqual([payments, job.steps], [0, {}]);
});

test('each call of an agent inside a tool runs once, with its own key', async () => {
  const keys: string[] = [];
  let thoughts = 0;
  const billing = async () => {
    for (const _ of [1, 2]) {
      await currentTurn().model(() => ++thoughts);
      await currentTurn().tool('refund', '{}', () => approve('Refund?').then(() => keys.push(idempotencyKey())));
    }
  };
  const job = new FakeJob('');
  for (const _ of [1, 2, 3, 4]) job.answer('refund', 'Approve');

  await resultsOf(job, billing, billing);

  assert.deepEqual([keys.length, new Set(keys).size, thoughts], [4, 4, 4]);
});

test('a tool that has gone on after the failure of an inner model does not call it again', async () => {
  const booked: string[] = [];
  const faults = [() => refusal(400)];
  const book = async () => {
    const north = currentTurn().model(() => Promise.resolve('north').then(faults.shift()));
    const hotel = await north.catch(({ status }) => currentTurn().model(() => `south after ${status}`));
    await currentTurn().tool('reserve', hotel, () => booked.push(hotel));
    await approve('Pay?');
    return hotel;
  };
  const job = new FakeJob('');
  job.answer('pay', 'Approve');

  assert.deepEqual([await resultsOf(job, book), booked], [['south after 400'], ['south after 400']]);
});

test('no event holds the text of a tool that is tried again', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const texts = t.mock.method(JSON, 'stringify');
  const faults = [() => Promise.reject(new RetryAfterError('busy', 'secret', 0))];

  assert.deepEqual(await resultsOf(new FakeJob(''), () => Promise.resolve('Paid').then(faults.shift())), ['Paid']);
  assert.deepEqual(
    texts.mock.calls.flatMap(({ result }) => result?.match(/secret|is tried again/) ?? []),
    ['is tried again'],
  );
});

test('a tool that does not await its approval fails the job', async () => {
  await assert.rejects(
    resultsOf(new FakeJob(''), () => void approve('Pay?')),
    { code: 'approval-not-awaited' },
  );
});

test('an approval is refused beside another wait, but may follow a race', async () => {
  const nap = (durationMs: number) => currentTurn().job.sleep(`nap ${durationMs}`, durationMs);
  const lateNap = async () => {
    await currentTurn().job.step('read', () => 48);
    await nap(60_000);
  };
  for (const rivals of [() => [approve('Pay?'), nap(1000)], () => [nap(1000), approve('Pay?')], () => [approve('Pay?'), lateNap()]]) {
    const runs: string[] = [];
    const pay = async () => {
      if (runs.push('begun') === 1) await Promise.race(rivals());
      runs.push('paid');
    };

    await assert.rejects(resultsOf(new FakeJob(''), pay), { code: 'agent-unsupported', message: /beside another wait/ });
    assert.deepEqual(runs, ['begun']);
  }
  const job = new FakeJob('');
  job.answer('pay', 'Approve');
  const afterRace = () => Promise.race([nap(1000), nap(1e9)]).then(async () => (await approve('Pay?')).text);
  assert.deepEqual(await resultsOf(job, afterRace), ['Approve']);
});

test('a replay waits for all approvals side by side', async () => {
  for (const [answers, result] of [
    [['Approve'], 'Error: Nobody has approved it in time.'],
    [['Approve', 'Decline'], 'Error: Declined.'],
    [['Approve', 'Approve'], 'Paid'],
  ] as const) {
    const job = new FakeJob('');
    for (const answer of answers) job.answer('pay', answer);
    const pay = async () => {
      if (job.asked.length === 0) await Promise.all([approve('Anna?', { timeoutMs: 1000 }), approve('Bert?', { timeoutMs: 9000 })]);
      return 'Paid';
    };

    assert.deepEqual([await resultsOf(job, pay), job.asked.length], [[result], 2]);
  }
});

test('a race of approvals needs all of them', async () => {
  for (const answers of [['Approve'], ['Approve', 'Decline'], ['Approve', 'Approve']]) {
    const job = new FakeJob('');
    for (const answer of answers) job.answer('pay', answer);
    let payments = 0;
    await resultsOf(job, async () => {
      await Promise.race([approve('Anna?', { timeoutMs: 1000 }), approve('Bert?', { timeoutMs: 9000 })]);
      return ++payments;
    });

    assert.equal(payments, answers[1] === 'Approve' ? 1 : 0);
  }
});

test('a question of 0.7.0 binds a replay that would not ask', async () => {
  const [queue] = await sharedRoom('agents.upgrade', { queue: true });
  const asked = new Set<string>();
  // It asks as 0.7.0 did, without storing the terms.
  const pay = async () => {
    const { job } = currentTurn();
    if (asked.has(job.id)) return 'Paid';
    asked.add(job.id);
    const timeoutMs = job.text === 'Wait' ? 1000 : undefined;
    return await job.ask('pay 44136fa355b3 1', 'Zurück? '.repeat(30), { choices: ['Approve', 'Decline'], timeoutMs });
  };
  const reply = async (turn: Turn) => {
    const result = await turn.tool('pay', '{}', pay);
    await turn.model((say) => say(String(result)));
  };
  await using _ = await queue.work('support', agent(reply), { parkAtOnce: true });

  const results: string[] = [];
  for (const text of ['Approve', 'Decline', 'Wait']) {
    const job = await queue.submit('support', text);
    if (text !== 'Wait') {
      await until(async () => (await job.info()).phase === 'delayed' && Boolean(await job.question()));
      await job.answer(text);
    }
    results.push((await job.result()).text);
  }

  assert.deepEqual(results, ['Paid', 'Error: Declined.', 'Error: Nobody has approved it in time.']);
});

test('the events hold the error of an inner step only if its tool goes on', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const { FakeHost }: typeof import('../dist/testing/host.js') = await import(new URL('../../dist/testing/host.js', import.meta.url).href);
  const notes = t.mock.method(FakeHost.prototype, 'note');
  const connect = () => currentTurn().job.step('connect', () => Promise.reject(new Error('hunter2')));
  let neighbor: Promise<unknown> | undefined;
  const read = async () => {
    for (const number of [1, 2, 3]) await currentTurn().job.step(`read ${number}`, () => number);
  };
  const beside = () => {
    neighbor = read();
    return neighbor;
  };

  for (const tool of [
    () => currentTurn().job.step('outer', connect),
    () => connect().finally(() => neighbor),
    () => connect().catch(connect),
  ]) {
    assert.deepEqual(await resultsOf(new FakeJob(''), tool, beside), ['Error: Error', null]);
  }

  const events = JSON.stringify(notes.mock.calls.map((call) => call.arguments));
  assert.match(events, /"fail"/);
  assert.doesNotMatch(events, /hunter2/);
});

test('a replay has the error that a tool has caught', async () => {
  let tries = 0;
  const card = () => currentTurn().job.step('card', () => (tries++ ? 'Paid' : Promise.reject(new Error('No card'))));
  const thenWaits = () => card().catch((error) => approve('Send an invoice?').then(() => error.message));
  const alreadyWaits = async () => (await Promise.all([currentTurn().job.sleep('nap', 60_000), card().catch((error) => error.message)]))[1];

  for (const tool of [thenWaits, alreadyWaits]) {
    const job = new FakeJob('');
    job.answer('pay', 'Approve');
    tries = 0;
    assert.deepEqual(await resultsOf(job, tool), ['No card']);
  }
});

test('a refused input is not told again, and a request above the rate of tokens is not waited out', async () => {
  const conversation = new FakeConversation();
  const refused = agent((turn) => turn.model(() => refusal(429, 'Request too large for gpt')));

  await assert.rejects(new FakeJob('4111', { conversation }).run(refused), { code: 'context-too-long' });

  assert.equal(await recited(conversation, 'Well?'), 'Well?');
});

test('an agent refuses what a replay would mix up, and wrong options', async () => {
  const think = () => currentTurn().model(() => 1);

  await assert.rejects(new FakeJob('').run(agent(() => Promise.allSettled([think(), think()]))), /two calls of turn.model/);
  await assert.rejects(new FakeJob('').run(agent((turn) => turn.job.step('think', think).then(() => []))), /turn.model inside a step/);
  assert.throws(idempotencyKey, /only inside a tool/);
  for (const options of [{ keep: 1 }, { keepMs: Number.NaN }, { recallBytes: 9 << 20 }, { whenFull: 'drop' }]) {
    assert.throws(() => agent(recite, options as AgentOptions), /option/);
  }
});
