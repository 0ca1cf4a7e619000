// Holds conversations through the routes of web-chat.ts, with the class behind `useChat`. It runs beside the examples.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { AbstractChat, DefaultChatTransport } from 'ai';
import { PermanentError } from 'unibus';
import { agent, currentTurn } from 'unibus/agents';
import { replies } from 'unibus/agents/ai-sdk';
import { TestBus } from 'unibus/testing';
import { finish, says, scriptedModel } from './scripted-model.ts';
import { lookup, refund } from './tools.ts';
import { webChat } from './web-chat.ts';

const HANG_LIMIT_MS = 60_000;
const QUESTION = '[Refund **48.00 EUR** for order 17?]';

const [queue] = await new TestBus({ after }).queue('team.jobs', 'alice');

/** One load of the page. */
class Page extends AbstractChat {
  static async load(routes, messages) {
    const fetch = (path, init) => routes[init.method === 'POST' ? 'send' : 'resume'](new Request(`http://127.0.0.1${path}`, init));
    const state = {
      status: 'ready',
      messages: messages ?? (await routes.messages()),
      pushMessage: (message) => state.messages.push(message),
      replaceMessage: (index, message) => state.messages.splice(index, 1, message),
      snapshot: (value) => structuredClone(value),
    };
    const page = Object.assign(new Page({ state, transport: new DefaultChatTransport({ fetch }) }), { routes });
    void page.resumeStream();
    return page;
  }

  async reload() {
    await this.stop();
    return await Page.load(this.routes);
  }

  async send(text) {
    await this.stop();
    void this.sendMessage({ text });
  }

  /** Waits until the page has this status and these messages. */
  async shows(...expected) {
    const textOf = ({ text = '', data }) => (data ? `[${data.text}]` : text);
    const shown = () => [this.status, ...this.messages.map(({ parts }) => parts.map(textOf).join(''))];
    const deadline = performance.now() + HANG_LIMIT_MS;
    while (!isDeepStrictEqual(shown(), expected) && performance.now() < deadline) await sleep(20);
    assert.deepEqual(shown(), expected);
  }
}

/** Makes a response that begins with a text, and goes on with the parts that `rest` gives. */
function begins(text, rest) {
  async function* parts() {
    yield { type: 'text-start', id: 'text' };
    yield { type: 'text-delta', id: 'text', delta: text };
    yield* await rest();
    yield { type: 'text-end', id: 'text' };
    yield finish;
  }
  return { stream: parts() };
}

const calling = (toolName) => () => [{ type: 'tool-call', toolCallId: 'call', toolName, input: '{"order":17,"amount":48}' }];
const hanging = () => once(currentTurn().job.signal, 'abort').then(() => Promise.reject(new Error('Stopped')));

async function startWorker(t, model) {
  const worker = await queue.work('support', agent(replies({ model, tools: { lookup, refund } })));
  const end = () => worker.close({ graceMs: 0 });
  t.after(end);
  return end;
}

async function approve(routes, question) {
  const body = JSON.stringify({ question, choice: 'Approve' });
  return (await routes.answer(new Request('http://127.0.0.1', { method: 'POST', body }))).status;
}

test('reloads and lost workers lose nothing, and show each text once', async (t) => {
  const routes = webChat(queue, 'anna');
  let page = await Page.load(routes);
  await page.send('Refund');
  await page.shows('streaming', 'Refund', '');
  page = await page.reload();
  await page.shows('streaming', 'Refund', '');

  const endFirst = await startWorker(t, scriptedModel(begins('I look.', calling('lookup')), begins('Half', hanging)));
  await page.shows('streaming', 'Refund', 'I look.\n\nHalf');
  page = await page.reload();
  await page.shows('streaming', 'Refund', 'I look.\n\nHalf');
  await endFirst();

  const endSecond = await startWorker(t, scriptedModel(begins('I ask.', calling('refund'))));
  await page.shows('streaming', 'Refund', `I look.\n\nI ask.${QUESTION}`);
  await endSecond();
  page = await page.reload();
  await page.shows('streaming', 'Refund', `I look.\n\nI ask.${QUESTION}`);

  const loadedEarly = await routes.messages();
  const { id } = page.lastMessage.parts.at(-1).data;
  assert.deepEqual([await approve(webChat(queue, 'bob'), id), await approve(routes, 'stale'), await approve(routes, id)], [409, 409, 204]);
  await startWorker(t, scriptedModel(says('Paid.')));
  await page.shows('ready', 'Refund', 'I look.\n\nI ask.\n\nPaid.');
  await (await Page.load(routes, loadedEarly)).shows('ready', 'Refund', 'I look.\n\nI ask.\n\nPaid.');
});

test('a new message stops a turn that asks, Stop ends a stream, and the model learns of both', async (t) => {
  const model = scriptedModel(begins('I ask.', calling('refund')), begins('Half', hanging), says('Bye.'));
  await startWorker(t, model);
  const routes = webChat(queue, 'carol');
  let page = await Page.load(routes);
  await page.send('Refund');
  await page.shows('streaming', 'Refund', `I ask.${QUESTION}`);

  await page.send('Do not');
  await page.shows('streaming', 'Refund', `I ask.${QUESTION}`, 'Do not', 'Half');
  assert.deepEqual(await queue.questions(), []);
  await routes.stop();
  await page.stop();
  await page.sendMessage({ text: 'Thanks' });

  page = await page.reload();
  await page.shows('ready', 'Refund', 'I ask. (Interrupted)', 'Do not', '(Interrupted)', 'Thanks', 'Bye.');
  assert.match(JSON.stringify(model.doStreamCalls[2].prompt), /Refund.*was waiting for an approval.*Do not.*interrupted.*Thanks/);
});

test('a failed turn is an error of the page', async (t) => {
  await startWorker(t, scriptedModel(begins('', () => Promise.reject(new PermanentError('broken', 'For members only')))));
  const page = await Page.load(webChat(queue, 'dave'));

  await page.send('Hello');

  await page.shows('error', 'Hello', '');
  assert.equal(page.error.message, 'The agent has failed.');
});
