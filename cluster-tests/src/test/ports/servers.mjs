// The servers behind the ports: PostgreSQL, and one HTTP server with a model's API, a git repository and a page.
import { execFileSync, spawn } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chownSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import express from 'express';
import { WebSocketServer } from 'ws';
import { cleanups, directory, listen, Program, postgres } from './programs.mjs';

const NOBODY = 65534;
const PAGE = `<!doctype html><title>Echo</title><script>
  const socket = new WebSocket('ws://' + location.host + '/echo');
  var echoes = [];
  socket.onopen = () => { let sent = 0; setInterval(() => socket.send(sent++), 20); };
  socket.onmessage = ({ data }) => echoes.push(Number(data));
</script>`;

/** The one file of the repository, which does not compress. */
export const FILE = createHash('shake256', { outputLength: 4 << 20 })
  .update('seed')
  .digest();

/** Keeps the user's configuration and proxy away from git. */
export const GIT = { env: { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1' } };

/** Starts PostgreSQL, which refuses to run as root, in a directory that its user can reach. */
export async function startDatabase() {
  const cwd = mkdtempSync(`${tmpdir()}/unibus-postgres-`);
  cleanups.push(() => rmSync(cwd, { recursive: true }));
  const password = randomUUID();
  writeFileSync(`${cwd}/password`, password);
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
  for (const path of [cwd, `${cwd}/password`]) {
    chownSync(path, user.uid ?? -1, user.gid ?? -1);
  }
  const options = { cwd, env: {}, ...user };
  await new Program(
    [`${postgres}/initdb`, '--no-sync', '--no-locale', '-Upostgres', '-Ascram-sha-256', '--pwfile=password', 'data'],
    options,
  ).succeeds();
  const placeholder = createServer(); // PostgreSQL cannot choose a free port
  const port = await listen(placeholder);
  await once(placeholder.close(), 'close');
  await new Program([`${postgres}/postgres`, '-Ddata', '-F', '-h127.0.0.1', `-p${port}`, '-k', ''], {
    ...options,
    killSignal: 'SIGINT',
  }).prints(/ready to accept/);
  return { port, password, psql: `${postgres}/psql` };
}

/** A server whose long responses go on until the test clears `isStreaming`. */
export class WebServer {
  isStreaming = true;
  tokens = 0;
  /** @type {string[]} */
  models = [];
  aborted = Promise.withResolvers();
  packBegun = Promise.withResolvers();

  async start() {
    const git = (/** @type {string} */ words) => execFileSync('git', words.split(' '), { cwd: directory, ...GIT });
    git('init -q -b main origin');
    writeFileSync(`${directory}/origin/file`, FILE);
    git('-C origin add file');
    git('-C origin -c user.name=Bob -c user.email=bob@example.org commit -qm Start');
    const server = createServer(
      express()
        .get('/', (_, response) => response.cookie('session', '7').send(PAGE))
        .post('/v1/chat/completions', express.json(), this.complete)
        .get('/repo/info/refs', (_, response) => {
          response.type('application/x-git-upload-pack-advertisement').write('001e# service=git-upload-pack\n0000');
          response.end(git('upload-pack --stateless-rpc --advertise-refs origin'));
        })
        .post('/repo/git-upload-pack', this.sendPack),
    );
    new WebSocketServer({ server }).on('connection', (socket, { headers }) => {
      socket.on('error', () => socket.terminate());
      if (headers.cookie === 'session=7' && headers.origin === `http://${headers.host}`) {
        socket.on('message', (data) => socket.send(String(data)));
      }
    });
    return listen(server);
  }

  /** @type {import('express').RequestHandler} */
  complete = async ({ body, headers }, response) => {
    this.models.push(body.model);
    if (body.model === 'limited') {
      response
        .status(429)
        .set('Retry-After', '7')
        .json({ error: { message: `no quota for ${headers.authorization}`, code: 'quota' } });
      return;
    }
    response.type('text/event-stream').flushHeaders();
    if (body.model === 'silent') {
      response.on('close', this.aborted.resolve);
      return;
    }
    while (this.isStreaming && !response.closed) {
      response.write(`data: ${JSON.stringify({ choices: [{ delta: { content: String(this.tokens++) } }] })}\n\n`);
      await setTimeout(20);
    }
    response.end('data: [DONE]\n\n');
  };

  /** @type {import('express').RequestHandler} */
  sendPack = async (request, response) => {
    const git = spawn('git', ['upload-pack', '--stateless-rpc', 'origin'], { cwd: directory, ...GIT });
    request.pipe(git.stdin);
    const pack = Buffer.concat(await git.stdout.toArray());
    response.type('application/x-git-upload-pack-result');
    let sent = 0;
    for (; this.isStreaming && !response.closed; sent += 256) {
      response.write(pack.subarray(sent, sent + 256));
      await setTimeout(20);
      this.packBegun.resolve(undefined);
    }
    response.end(pack.subarray(sent));
  };
}
