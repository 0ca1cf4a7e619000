// An MCP server of both revisions with what the conformance scenarios ask for. It listens on a free loopback port, prints its
// URL, and ends with its standard input.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import * as mcp from '@modelcontextprotocol/server';
import { addCommonFeatures } from './common-features.mjs';
import { addSessionFeatures, eventStore } from './session-features.mjs';
import { addStatelessFeatures, verifyState } from './stateless-features.mjs';

const sessions = new Map();
const stateless = mcp.createMcpHandler(() => newServer((server) => addStatelessFeatures(server, stateless.notify)), { legacy: 'reject' });

function newServer(addFeatures) {
  const capabilities = { logging: {}, completions: {}, resources: { subscribe: true } };
  const server = new mcp.McpServer({ name: 'fixture', version: '1.0.0' }, { capabilities, requestState: { verify: verifyState } });
  addCommonFeatures(server);
  addFeatures(server);
  return server;
}

async function answerInSession(request) {
  const id = request.headers.get('mcp-session-id');
  if (id !== null) {
    const unknown = { jsonrpc: '2.0', id: null, error: { code: -32001, message: 'Session not found' } };
    return sessions.get(id)?.handleRequest(request) ?? Response.json(unknown, { status: 404 });
  }
  const transport = new mcp.WebStandardStreamableHTTPServerTransport({
    sessionIdGenerator: randomUUID,
    eventStore: eventStore(),
    retryInterval: 100,
    onsessioninitialized: (opened) => sessions.set(opened, transport),
    onsessionclosed: (closed) => sessions.delete(closed),
  });
  await newServer(addSessionFeatures).connect(transport);
  return transport.handleRequest(request);
}

async function answer(request) {
  const refusal =
    mcp.hostHeaderValidationResponse(request, mcp.localhostAllowedHostnames()) ??
    mcp.originValidationResponse(request, mcp.localhostAllowedOrigins());
  return refusal ?? ((await mcp.isLegacyRequest(request)) ? answerInSession(request) : stateless.fetch(request));
}

async function exchange(incoming, outgoing) {
  const left = new AbortController();
  outgoing.on('close', () => left.abort());
  const { method, headers } = incoming;
  const body = method === 'POST' ? await buffer(incoming) : undefined;
  const response = await answer(new Request(`http://127.0.0.1${incoming.url}`, { method, headers, body, signal: left.signal }));
  outgoing.writeHead(response.status, Object.fromEntries(response.headers)).flushHeaders();
  await pipeline(response.body ? Readable.fromWeb(response.body) : [], outgoing);
}

const listener = createServer((incoming, outgoing) =>
  exchange(incoming, outgoing).catch((error) => {
    if (error.code !== 'ERR_STREAM_PREMATURE_CLOSE') console.error(error);
    outgoing.destroy();
  }),
);
listener.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${listener.address().port}/mcp`));
process.stdin.on('end', () => process.exit()).resume();
