// Usage: run-suite.mjs REVISION URL [TOKEN_FILE]
// Runs the official conformance suite against a URL, and prints "STATUS scenario check" for each check, sorted.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';

const SUITES = {
  '2025-11-25': ['@modelcontextprotocol/conformance', '--suite', 'all'],
  '2026-07-28': ['conformance-2026', '--requirements', '2026-07-28'],
};

/** Starts a proxy that adds the token, which the suite cannot send. A foreign Host or Origin passes unchanged. */
async function withToken(url, token) {
  const proxy = createServer((incoming, outgoing) => {
    const headers = { ...incoming.headers, authorization: `Bearer ${token}` };
    for (const name of ['host', 'origin'].filter((name) => name in headers)) {
      headers[name] = headers[name].replace(`:${proxy.address().port}`, `:${url.port}`);
    }
    const forwarded = request(url, { method: incoming.method, headers, agent: false }, (response) => {
      const { connection: _, ...kept } = response.headers;
      outgoing.writeHead(response.statusCode, kept).flushHeaders();
      pipeline(response, outgoing, () => {});
    });
    forwarded.on('error', () => outgoing.destroy());
    outgoing.on('close', () => forwarded.destroy());
    incoming.pipe(forwarded);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${proxy.address().port}${url.pathname}`;
}

function checksIn(directory) {
  return readdirSync(directory).flatMap((folder) => {
    const scenario = folder.replace(/^server-|-\d{4}-\d\d-\d\dT.*$/g, '');
    const checks = JSON.parse(readFileSync(join(directory, folder, 'checks.json'), 'utf8')).filter(({ status }) => status !== 'INFO');
    for (const { id, errorMessage } of checks.filter((check) => check.errorMessage)) console.error(`${scenario} ${id}: ${errorMessage}`);
    return checks.map(({ status, id }) => `${status} ${scenario} ${id}`);
  });
}

const [revision, url, tokenFile] = process.argv.slice(2);
const [suite, ...options] = SUITES[revision];
const target = tokenFile ? await withToken(new URL(url), readFileSync(tokenFile, 'utf8').trim()) : url;
const results = mkdtempSync(join(tmpdir(), 'conformance-'));
try {
  const program = join(import.meta.dirname, '..', 'node_modules', suite, 'dist', 'index.js');
  const words = [program, 'server', '--url', target, '--output-dir', results, ...options];
  await once(spawn(process.execPath, words, { stdio: ['ignore', 'ignore', 'inherit'] }), 'exit');
  await new Promise((written) => process.stdout.write(`${checksIn(results).sort().join('\n')}\n`, written));
} finally {
  rmSync(results, { recursive: true });
}
process.exit();
