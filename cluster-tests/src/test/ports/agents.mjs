// The client of @a2a-js/sdk uses two instances of its agent, which keep their tasks in memory, by JSON-RPC and by REST.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { AgentCard, SendMessageRequest, Task, TaskPushNotificationConfig, TaskState, TaskStatusUpdateEvent } from '@a2a-js/sdk';
import { ClientFactory, JsonRpcTransportFactory, RestTransportFactory } from '@a2a-js/sdk/client';
import { PushNotificationNotSupportedError } from '@a2a-js/sdk/errors';
import { AgentEvent, DefaultRequestHandler, InMemoryTaskStore } from '@a2a-js/sdk/server';
import { agentCardHandler, jsonRpcHandler, restHandler } from '@a2a-js/sdk/server/express';
import express from 'express';
import { listen, portOf, unibus } from './programs.mjs';

const { TASK_STATE_WORKING: WORKING, TASK_STATE_COMPLETED: COMPLETED, TASK_STATE_CANCELED: CANCELED } = TaskState;

export async function tryAgents() {
  const agents = await Promise.all([startAgent(), startAgent()]);
  const exposed = agents.map(({ url }) => unibus('bob', `port expose team agent ${url} --a2a`));
  await Promise.all(exposed.map((expose) => expose.prints(/serving agent in team/)));
  for (const { callers } of agents) {
    assert.deepEqual(callers.splice(0), [undefined], '`expose` reads the description once');
  }
  const who = unibus('alice', 'who team');
  const listener = `http://127.0.0.1:${await portOf(unibus('alice', 'port connect team agent'))}`;
  assert.match(await who.succeeds(), /Plans trips/);

  for (const transport of [new JsonRpcTransportFactory(), new RestTransportFactory()]) {
    const client = await new ClientFactory({ transports: [transport] }).createFromUrl(listener);
    const card = await client.getAgentCard();
    assert.equal(card.name, 'Extended');
    assert.deepEqual(
      card.supportedInterfaces.map(({ url }) => url),
      [`${listener}/rpc`, `${listener}/rest`],
    );
    assert.equal(card.capabilities?.pushNotifications, false);
    for (let round = 0; round < 5; round++) {
      await runTasks(client);
    }
    const push = TaskPushNotificationConfig.fromJSON({ taskId: 'any', url: `${agents[0].url}/hook` });
    await assert.rejects(client.sendMessage(message('finish', { taskPushNotificationConfig: push })), PushNotificationNotSupportedError);
    await assert.rejects(client.transport.createTaskPushNotificationConfig(push), PushNotificationNotSupportedError);
  }

  // Each transport fetches two cards, and each of its five rounds has four requests.
  const expected = Array(2 * (2 + 5 * 4)).fill('Alice');
  assert.deepEqual(agents.map(({ callers }) => callers).sort(), [[], expected]);
  assert.match(exposed.map(({ output }) => output).join(), /dropped the signatures/);
  console.log(`all ${expected.length} requests came through the room`);
}

/** @param {import('@a2a-js/sdk/client').Client} client */
async function runTasks(client) {
  const { id } = /** @type {Task} */ (await client.sendMessage(message('finish')));
  assert.equal((await client.getTask({ id, tenant: '' })).status?.state, COMPLETED);
  const states = [];
  for await (const { payload } of client.sendMessageStream(message('wait'))) {
    assert.ok(payload?.$case === 'task' || payload?.$case === 'statusUpdate');
    states.push(payload.value.status?.state);
    if (payload.$case === 'task') {
      assert.equal((await client.cancelTask({ id: payload.value.id, tenant: '', metadata: {} })).status?.state, CANCELED);
    }
  }
  assert.deepEqual(states, [WORKING, CANCELED]);
}

/**
 * @param {'finish' | 'wait'} text
 * @param {object} [configuration]
 */
function message(text, configuration) {
  return SendMessageRequest.fromJSON({ message: { messageId: randomUUID(), role: 'ROLE_USER', parts: [{ text }] }, configuration });
}

/** @returns {import('@a2a-js/sdk/server').AgentExecutor} */
function executor() {
  /** @type {Map<string, (state: TaskState) => void>} */
  const waiting = new Map();
  return {
    async execute({ taskId, contextId, userMessage }, events) {
      events.publish(AgentEvent.task(Task.fromJSON({ id: taskId, contextId, status: { state: WORKING } })));
      const state = userMessage.parts[0].content?.value === 'wait' ? await new Promise((end) => waiting.set(taskId, end)) : COMPLETED;
      events.publish(AgentEvent.statusUpdate(TaskStatusUpdateEvent.fromJSON({ taskId, contextId, status: { state } })));
      events.finished();
    },
    async cancelTask(taskId) {
      waiting.get(taskId)?.(CANCELED);
    },
  };
}

/** Starts an agent that notes the `Caller-Name` of each request. */
async function startAgent() {
  const app = express();
  const url = `http://127.0.0.1:${await listen(createServer(app))}`;
  const card = AgentCard.fromJSON({
    name: 'Planner',
    description: 'Plans trips',
    version: '1',
    supportedInterfaces: Object.entries({ grpc: 'GRPC', rpc: 'JSONRPC', rest: 'HTTP+JSON' }).map(([path, protocolBinding]) => ({
      url: `${url}/${path}`,
      protocolBinding,
      protocolVersion: '1.0',
    })),
    capabilities: { streaming: true, pushNotifications: true, extendedAgentCard: true },
    signatures: [{ protected: 'e30', signature: 'AA' }],
  });
  const extended = async () => ({ ...card, name: 'Extended' });
  const requestHandler = new DefaultRequestHandler(card, new InMemoryTaskStore(), executor(), undefined, undefined, undefined, extended);
  /** @param {import('express').Request} request */
  const userBuilder = async (request) => ({ isAuthenticated: true, userName: request.get('Caller-Endpoint') ?? '' });
  /** @type {Array<string | undefined>} */
  const callers = [];
  app.use((request, _, next) => {
    callers.push(request.get('Caller-Name'));
    next();
  });
  app.use('/.well-known/agent-card.json', agentCardHandler({ agentCardProvider: requestHandler }));
  app.use('/rpc', jsonRpcHandler({ requestHandler, userBuilder }));
  app.use('/rest', restHandler({ requestHandler, userBuilder }));
  return { url, callers };
}
