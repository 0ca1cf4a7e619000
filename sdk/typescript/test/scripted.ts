// A scripted gateway, which gives one job with a chosen past.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import type { WorkerJob } from 'unibus';
import { open, socketPath, until } from './fixture.js';

export type Event = { kind: string; use: string; age_ms: number; loose?: boolean; counts?: string };
type Params = { name?: string; text?: string; events?: Event[]; held?: boolean; error?: { code: string } };
export type Past = { steps: string[]; events: Event[] };

const HELLO = { protocol: 1, flows: true, limits: { line_bytes: 4096, requests: 4096, request_bytes: 4096, streams: 16 } };
export const NEW: Past = { steps: [], events: [] };

function resultOf(method: string, { name = '', text }: Params, past: Past | undefined): object | undefined {
  return {
    hello: HELLO,
    'rooms.join': { room_id: 'r' },
    'runs.past': { ...past, outcomes: [], count: past?.steps.length },
    'steps.find': past?.steps.includes(name) ? { value: { type: 'text/plain', text: name } } : {},
    'steps.store': { type: 'text/plain', text },
    sleep: past ? { ended_ms: 1 } : { asleep: true },
  }[method];
}

/** Runs one job, and gives what the library says and logs about it. Without a past, the gateway has no pending waits. */
export async function linesOf(past: Past | undefined, handler: (job: WorkerJob) => unknown): Promise<string[]> {
  const [path, lines] = [socketPath(randomUUID()), [] as string[]];
  await using _server = createServer((socket) => {
    const say = (message: object) => socket.write(`${JSON.stringify(message)}\n`);
    createInterface(socket).on('line', (line) => {
      const { id, method, params = {} } = JSON.parse(line);
      const { name, text, events, held, error }: Params = params;
      const detail =
        name ??
        text ??
        error?.code ??
        (held === undefined ? undefined : `held ${held}`) ??
        events?.map(({ kind, use }) => `${kind} ${use}`).join(', ') ??
        '';
      if (params.stream === 'job' && method !== 'started') lines.push(`${method} ${detail}`.trim());
      if (method === 'work') {
        const value = { stream: 'job', service: 's', type: 'text/plain', text: '', stored_steps: past?.steps.length, id: 'j' };
        say({ method: 'open', params: { stream: id } });
        say({ method: 'item', params: { stream: id, seq: 1, value } });
      } else if (id || method === 'cancel') {
        say({ id: id ?? params.stream, result: resultOf(method, params, past) });
      }
    });
  }).listen(path);
  await using bus = await open({ env: { UNIBUS_GATEWAY: path }, log: (line) => lines.push(line) });
  await (await bus.room('r')).work('s', handler);
  await until(() => /^(finish|cancel)/.test(lines.at(-1) ?? ''));
  return lines;
}
