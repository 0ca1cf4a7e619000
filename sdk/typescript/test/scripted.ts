// A scripted gateway, which gives one job with a chosen past.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import type { WorkerJob } from 'unibus';
import { open, socketPath, until } from './fixture.js';

export type Event = {
  kind: string;
  use: string;
  age_ms: number;
  loose?: boolean;
  role?: string;
  prompt?: boolean;
  counts?: string;
  error?: string;
};
type Params = {
  name?: string;
  text?: string;
  events?: Event[];
  held?: boolean;
  stuck?: string;
  error?: { code: string; permanent?: boolean };
};
export type Past = { steps: string[]; events: Event[] };

export const LIMITS = {
  line_bytes: 4096,
  requests: 4096,
  request_bytes: 4096,
  streams: 16,
  waiting_calls: 16,
  waiting_bytes: 4096,
  waiting_results: 16,
};
const HELLO = { protocol: 1, version: '0.8.0', limits: LIMITS };
const NOT_UPGRADED = { message: '', data: { code: 'queue-not-upgraded' } };
export const NEW: Past = { steps: [], events: [] };

function resultOf(method: string, { name = '', text }: Params, past: Past): object | undefined {
  return {
    hello: HELLO,
    'rooms.join': { room_id: 'r' },
    'runs.past': { ...past, outcomes: [], count: past.steps.length },
    'steps.find': past.steps.includes(name) ? { value: { type: 'text/plain', text: name } } : {},
    'steps.store': { type: 'text/plain', text },
    sleep: { ended_ms: 1 },
    flush: { unstored: [] },
  }[method];
}

/** Runs one job, and gives what the library says and logs about it. Its queue needs an upgrade for turns. */
export async function linesOf(past: Past, handler: (job: WorkerJob) => unknown): Promise<string[]> {
  const [path, lines] = [socketPath(randomUUID()), [] as string[]];
  await using _server = createServer((socket) => {
    const say = (message: object) => socket.write(`${JSON.stringify(message)}\n`);
    createInterface(socket).on('line', (line) => {
      const { id, method, params = {} } = JSON.parse(line);
      const { name, text, events, held, stuck, error }: Params = params;
      const detail =
        name ??
        text ??
        stuck ??
        (error?.permanent ? `${error.code} permanent` : error?.code) ??
        (held === undefined ? undefined : `held ${held}`) ??
        events?.map(({ kind, use }) => `${kind} ${use}`.trim()).join(', ') ??
        '';
      if (params.stream === 'job' && method !== 'started') lines.push(`${method} ${detail}`.trim());
      if (method === 'work') {
        const value = { stream: 'job', service: 's', type: 'text/plain', text: '', stored_steps: past.steps.length, id: 'j' };
        say({ method: 'open', params: { stream: id } });
        say({ method: 'item', params: { stream: id, seq: 1, value } });
      } else if (method === 'turns.begin') {
        say({ id, error: NOT_UPGRADED });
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
