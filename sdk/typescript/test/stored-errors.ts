// What a replay gets of a step's error, and what a failed attempt says of it.
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import process from 'node:process';
import { inspect, promisify } from 'node:util';
import { CallError, PermanentError, RetryAfterError, UnibusError } from 'unibus';
import { z } from 'zod';
import { open, SMALL, test } from './fixture.js';

const MODULE = new URL('../../dist/run/storederrors.js', import.meta.url).href;
const { freeze, thaw, UnrestorableError }: typeof import('../dist/run/storederrors.js') = await import(MODULE);

const stuck = (reason: string) => new RangeError(`stuck: ${reason}`);

// biome-ignore lint/suspicious/noExplicitAny: as in the `catch` of a program in JavaScript
function again(error: unknown): any {
  const text = freeze(error);
  assert.ok(Buffer.byteLength(text) <= 4096 && !text.includes('SECRET'), text);
  return thaw(text, stuck);
}

/** Stores an error in one process, and gives the value of an expression about it in another. */
async function inFreshProcess(classes: string, error: string, question: string): Promise<unknown> {
  const run = async (code: string) => {
    const program = `import { freeze, thaw } from '${MODULE}'; import { inherits } from 'node:util'; ${classes}; ${code}`;
    return (await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program])).stdout;
  };
  const text = await run(`process.stdout.write(freeze(${error}))`);
  return JSON.parse(await run(`const e = thaw(${JSON.stringify(text)}, String); console.log(JSON.stringify(${question}))`));
}

test('a stored error keeps its class, message, fields, cause and place without its constructor', async () => {
  let made = 0;
  class Declined extends Error {
    readonly #reason = 'funds';
    readonly data = { codes: [1, null, undefined, Number.NaN], at: new Date(5), big: 5n, raw: Buffer.from([255]) };
    readonly number = ++made;
    get reason() {
      return this.#reason;
    }
  }
  const cause = await readFile('/no/such/file').catch((error) => error);
  const error = new Declined('no \ud800', { cause });
  const restored = again(error);

  assert.equal(Object.getPrototypeOf(restored), Declined.prototype);
  assert.deepEqual([restored.message, restored.reason, { ...restored }, made], [error.message, 'funds', { ...error }, 1]);
  assert.deepEqual([restored.cause.message, { ...restored.cause }], [cause.message, { ...cause }]);
  assert.match(again(restored).stack, /^Error: no .\n {4}at .*test\/stored-errors.js:\d+:\d+\)/);
});

test('built-in errors, those of zod, and values that are no errors come back alike', async () => {
  const refused = Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
  const fetching = again(new TypeError('fetch failed', { cause: new AggregateError([refused]) }));
  assert.ok(fetching instanceof TypeError && fetching.cause instanceof AggregateError);
  assert.equal(fetching.cause.errors[0].code, 'ECONNREFUSED');

  const late = again(new DOMException('late', 'TimeoutError'));
  assert.deepEqual([late instanceof DOMException, late.name, late.message, late.code], [true, 'TimeoutError', 'late', 23]);
  assert.match(inspect(late), /late/);

  const invalid = z.object({ id: z.number() }).safeParse({}).error;
  assert.ok(again(invalid) instanceof z.ZodError);
  assert.deepEqual(again(invalid).issues, invalid?.issues);

  for (const value of [undefined, null, 0, '', 'no', { code: 'PGRST116', details: null }]) assert.deepEqual(again(value), value);
});

test('the errors of unibus have one form in all languages', async () => {
  class OutOfStock extends PermanentError {
    readonly item = 'tea';
  }
  for (const [error, data] of [
    [new CallError('declined', 'no'), { code: 'declined', message: 'no' }],
    [new PermanentError('declined', 'no'), { code: 'declined', message: 'no', permanent: true }],
    [new RetryAfterError('busy', 'later', 1500), { code: 'busy', message: 'later', delay_ms: 1500 }],
  ] as const) {
    assert.deepEqual({ ...JSON.parse(freeze(error)), at: [] }, { ...data, at: [] });
    assert.deepEqual(thaw(JSON.stringify({ ...data, python: ['shop:Other'], at: ['a (b.py:1)'] }), stuck), error);
  }
  for (const error of [new OutOfStock('gone', 'no'), new CallError('busy', 'no', { ran: 'no' }), new UnibusError('unreachable', 'no')]) {
    assert.deepEqual(again(error), error);
  }
});

test('a fresh process gives a stored error its class, however the handler asks for it', async () => {
  const classes = `
    class BankError extends Error { isFinal() { return this.code === 51 } }
    class Declined extends BankError { code = 51 }
    class Other extends BankError {}
    function OldStyle() { this.message = 'old' }
    inherits(OldStyle, Error);
    OldStyle.prototype.isOld = true`;
  const asking = '[e instanceof BankError, e instanceof Other, e instanceof Declined, new Error() instanceof Declined, e.isFinal()]';
  const answers = await Promise.all([
    inFreshProcess(classes, 'new Declined()', asking),
    inFreshProcess(classes, 'new Declined()', '[e.constructor.name, e.isFinal()]'),
    inFreshProcess(classes, 'new OldStyle()', '[e instanceof OldStyle, e.isOld, e.message]'),
  ]);
  assert.deepEqual(answers, [
    [true, false, true, false, true],
    ['Declined', true],
    [true, true, 'old'],
  ]);
});

test('a class inside a handler is that of each run, and not another of its name', async () => {
  const run = () => class Local extends Error {};
  const namesake = class Local extends Error {
    readonly isOther = true;
  };
  const restored = again(new (run())());
  assert.deepEqual([restored instanceof namesake, restored instanceof run(), restored instanceof TypeError], [false, true, false]);
});

test('a response keeps what handlers decide by, and no credentials', async () => {
  const config = { method: 'post', url: 'https://me:SECRET@bank/pay?api_key=SECRET&n=1', headers: { 'X-Key': 'SECRET' }, data: 'SECRET' };
  const headers = { 'retry-after': '30', 'set-cookie': 'SECRET' };
  const response = { status: 429, data: { error: 'slow down' }, headers, config };
  const fetched = new Response('body', { status: 503, headers });
  const error = Object.assign(new Error('busy: {"client_secret":"SECRET"}'), {
    config,
    response,
    fetched,
    apiKey: 'SECRET',
    request: { _header: 'SECRET' },
  });
  const restored = again(again(error));

  assert.deepEqual(
    [restored.response.status, restored.response.data, restored.response.headers['retry-after']],
    [429, response.data, '30'],
  );
  assert.deepEqual([restored.fetched.ok, restored.fetched.headers.get('Retry-After')], [false, '30']);
  assert.equal(restored.config.method, 'post');
  assert.equal(`${restored.apiKey} ${restored.request}`, '<error.apiKey of a stored error> <error.request of a stored error>');
  assert.doesNotThrow(() => inspect(restored, { depth: 9 }) + JSON.stringify(restored) + restored.request.message);
  for (const use of [
    () => restored.fetched.json(),
    () => restored.config.data,
    () => restored.response.headers['set-cookie'],
    () => restored.apiKey.length,
    () => restored.config.url.split('?'),
  ]) {
    assert.throws(use, /stuck: the handler uses error\..*inside the step/);
  }
});

test('plain fields come back unchanged beside those that do not fit, and only messages are redacted', async () => {
  const url = 'https://shop/pay?token=t1';
  const fields = {
    url,
    ids: [...Array(300).keys()],
    authorizationCode: 'A1',
    links: { token: ['x'.repeat(2100)] },
    byId: new Map([[1, url]]),
  };
  const others = { page: 'x'.repeat(5000), rows: Array(200).fill('x'.repeat(40)), raw: Buffer.alloc(5000), password: 'SECRET' };
  const restored = again(Object.assign(new Error('no'), others, fields));

  for (const [name, value] of Object.entries(fields)) assert.deepEqual(restored[name], value);
  for (const name of Object.keys(others)) assert.throws(() => restored[name].length, /stuck: .*keep the catch/);
  assert.equal(again(new CallError('gone', 'https://shop/?key=SECRET')).message, 'https://shop/?key=***');
});

test('any error fits, and data that is no error is refused', async () => {
  const cycle: unknown[] = [];
  cycle.push(...Array(40).fill(cycle));
  const looping = Object.assign(new RangeError(`a${'ü'.repeat(100_000)}z`), { cycle, code: 7 });
  looping.cause = looping;
  assert.match(again(looping).message, /^aü+\[\.\.\.\]ü+z$/);
  assert.equal(again(looping).code, 7);

  const fields = Object.fromEntries(Array.from({ length: 2000 }, (_, index) => [`field${index}`, index]));
  assert.ok(again(Object.assign(new RangeError('wide'), fields)) instanceof RangeError);

  for (const text of ['', 'null', '[]', '{"js":7}', '{"java":["java.io.IOException"]}', JSON.stringify({ thrown: 'x'.repeat(5000) })]) {
    assert.throws(() => thaw(text, stuck), UnrestorableError);
  }
  const polluting = thaw('{"js":[],"fields":{"__proto__":{"object":{"a":1}},"b":{"object":{"__proto__":{"object":{"a":1}}}}}}', stuck);
  assert.deepEqual([Object(polluting).a, Object(polluting).b.a], [undefined, undefined]);
});

test('whatever a handler throws is a failed attempt that says what and where, without its message', async () => {
  class Declined extends Error {}
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  const refuse = () => assert.fail('no');
  const cases: [unknown, RegExp][] = [
    [new Declined('SECRET\n    at SECRET (a.js:1:1)'), /with Declined\n {2}at .*test\/stored-errors.js:\d+:\d+\)/],
    [undefined, /with undefined/],
    [Object.create(null), /with object/],
    [proxy, /with (object|TypeError)/],
    [Object.defineProperties(new TypeError(), { stack: { get: refuse }, cause: { get: refuse } }), /with TypeError/],
  ];
  await using bus = await open({ onError: () => {} });
  const room = await bus.createRoom('errors.thrown', { queue: true, history: SMALL });
  const fail = ({ text }: { text: string }) => {
    throw cases[Number(text)]?.[0];
  };
  await room.work('plain', fail);
  await room.work('stepping', (job) => job.step('work', () => fail(job)));

  for (const service of ['plain', 'stepping']) {
    for (const [index, [, message]] of cases.entries()) {
      const job = await room.submit(service, String(index), { attempts: 1 });
      await assert.rejects(job.result(), { code: 'failed', message });
      assert.doesNotMatch(JSON.stringify((await job.info()).errors), /SECRET/);
    }
  }
});
