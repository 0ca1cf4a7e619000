import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { Use } from './use.js';

export const MAX_NAME = 256;

/** Returns the name under which a use of a name is stored. All languages follow the rule in gateway/PROTOCOL.md. */
export function storedName(name: string, use: number | 'failed'): string {
  if (use === 1 && !/ ↻[0-9]+$/.test(name)) return name;
  const derived = `${name} ↻${use}`;
  return derived.length <= MAX_NAME ? derived : `${createHash('sha256').update(name).digest('hex')} ↻0${use}`;
}

/** Counts the uses of each name in one run. */
export class NameCounts {
  readonly #counts = new Map<string, number>();
  /** The steps that threw, for as long as another try can take over their inner steps. */
  readonly #failed = new Map<string, Use>();

  /** Returns the count of a use that begins. */
  next(name: string): number {
    for (const [inner, before] of this.#failed.get(name)?.inner ?? []) this.#counts.set(inner, before);
    this.#failed.delete(name);
    return (this.#counts.get(name) ?? 0) + 1;
  }

  count(use: Use): void {
    this.#raise(use.name, use.count, use.enclosing);
  }

  fail(use: Use): void {
    if (use.inner.size > 0) this.#failed.set(use.name, use);
  }

  /** Returns the note that a step leaves for a replay, which skips its inner uses. It is empty if there were none. */
  inside(step: Use): string {
    return [...step.inner.keys()].map((name) => `${Buffer.from(name).toString('hex')} ${this.#counts.get(name)}`).join('\n');
  }

  skipInside(step: Use, note: string): void {
    for (const line of note.split('\n')) {
      const [name = '', count] = line.split(' ');
      this.#raise(Buffer.from(name, 'hex').toString(), Number(count), [...step.enclosing, step]);
    }
  }

  #raise(name: string, count: number, steps: Use[]): void {
    const before = this.#counts.get(name) ?? 0;
    for (const { inner } of steps) inner.set(name, inner.get(name) ?? before);
    for (const [key, { inner }] of this.#failed) if (inner.has(name)) this.#failed.delete(key);
    this.#counts.set(name, Math.max(before, count));
  }
}
