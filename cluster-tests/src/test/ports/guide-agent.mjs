// The agent of docs/guides/ports.md, to which that page adds the route /rpc. Its argument is a loopback address.
import { randomUUID } from 'node:crypto';
import { AgentCard, Message } from '@a2a-js/sdk';
import { AgentEvent, DefaultRequestHandler, InMemoryTaskStore } from '@a2a-js/sdk/server';
import { agentCardHandler } from '@a2a-js/sdk/server/express';
import express from 'express';

const PORT = 41241;
const host = process.argv[2];
const card = AgentCard.fromJSON({
  name: 'Planner',
  description: 'Plans trips',
  version: '1',
  supportedInterfaces: [{ url: `http://${host}:${PORT}/rpc`, protocolBinding: 'JSONRPC', protocolVersion: '1.0' }],
  capabilities: {},
});

export const requestHandler = new DefaultRequestHandler(card, new InMemoryTaskStore(), {
  async execute({ contextId, userMessage, context }, events) {
    const text = `${userMessage.parts[0].content?.value} for ${context.user?.userName}`;
    events.publish(AgentEvent.message(Message.fromJSON({ messageId: randomUUID(), contextId, role: 'ROLE_AGENT', parts: [{ text }] })));
    events.finished();
  },
  async cancelTask() {},
});

export const app = express().use('/.well-known/agent-card.json', agentCardHandler({ agentCardProvider: requestHandler }));
app.listen(PORT, host).on('listening', () => console.log('ready'));
