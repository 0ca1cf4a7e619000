// The lines between an interpreter and its test, which ProcessInterpreter.java describes.
import { createInterface } from 'node:readline';
import { type Bus, connect, JobSleep, UnibusError } from 'unibus';

const answers = new Map<string, (words: string[]) => void>();
let ticket = 0;

export function say(...words: unknown[]): void {
  process.stdout.write(`${words.join(' ')}\n`);
}

export function ask(seed: unknown, run: unknown, event: string, id: unknown = 0, outcome = '-'): Promise<string[]> {
  say(++ticket, seed, run, event, id, outcome);
  return new Promise((resolve) => answers.set(String(ticket), resolve));
}

export function outcomeOf(error: unknown): string {
  return error instanceof JobSleep ? '!asleep' : `!${error instanceof UnibusError ? error.code : error}`;
}

/** Carries out the commands of the input until it ends. */
export async function obey(
  perform: (bus: Bus, command: string, argument: string) => Promise<string>,
  log?: (line: string) => void,
): Promise<void> {
  const bus = await connect({ executable: process.argv[2], log });
  for await (const line of createInterface({ input: process.stdin })) {
    const [first = '', ...rest] = line.split(' ');
    answers.get(first)?.(rest);
    if (answers.delete(first)) continue;
    void perform(bus, first, rest.slice(1).join(' ')).then((outcome) => say('reply', rest[0], outcome));
  }
  await bus.close();
}
