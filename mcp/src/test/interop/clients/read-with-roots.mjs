// Usage: read-with-roots.mjs ROOT FILE...
// The official client, with one root. It speaks MCP on its own standard input and output, and reads each file through the server.
// Standard error gets one line for each file: its text, or "denied".
import { pathToFileURL } from 'node:url';
import { Client } from '@modelcontextprotocol/client';
import { StdioServerTransport } from '@modelcontextprotocol/server/stdio';

const [root, ...files] = process.argv.slice(2);
// The server applies roots in the background, and does not say when it has.
const MOST_ROUND_TRIPS = 50;

const client = new Client(
  { name: 'editor', version: '1' },
  { capabilities: { roots: { listChanged: true } }, versionNegotiation: { mode: 'legacy' } },
);
client.setRequestHandler('roots/list', () => ({ roots: [{ uri: pathToFileURL(root).href }] }));
await client.connect(new StdioServerTransport());
await client.sendRootsListChanged();
for (let i = 0; i < MOST_ROUND_TRIPS; i++) {
  const allowed = await client.callTool({ name: 'list_allowed_directories', arguments: {} });
  if (allowed.content[0].text.includes(root)) break;
}
for (const path of files) {
  const { content } = await client.callTool({ name: 'read_text_file', arguments: { path } });
  console.error(content[0].text.includes('Access denied') ? 'denied' : content[0].text);
}
process.exit();
