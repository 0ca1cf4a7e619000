import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { RunOperation } from './operation.js';

export const MAX_NAME = 256;

/** Returns the name under which a use of a name is stored. All languages follow the rule in gateway/PROTOCOL.md. */
export function storedName(name: string, count: number | 'failed' | 'pause' | 'undo'): string {
  if (count === 1 && !/ ↻[0-9]+$/.test(name)) return name;
  const derived = `${name} ↻${count}`;
  return derived.length <= MAX_NAME ? derived : `${createHash('sha256').update(name).digest('hex')} ↻0${count}`;
}

/** Counts the uses of each name in one run. */
export class NameCounts {
  readonly #counts = new Map<string, number>();
  /** The steps that threw, for as long as another try can take over their inner steps. */
  readonly #failed = new Map<string, RunOperation>();

  /** Returns the count of a use that begins. */
  next(name: string): number {
    for (const [inner, before] of this.#failed.get(name)?.inner ?? []) this.#counts.set(inner, before);
    this.#failed.delete(name);
    return (this.#counts.get(name) ?? 0) + 1;
  }

  count(operation: RunOperation): void {
    this.#raise(operation.name, operation.count, operation.enclosing);
  }

  fail(operation: RunOperation): void {
    if (operation.inner.size > 0) this.#failed.set(operation.name, operation);
  }

  /** Returns the note that a step leaves for a replay, which skips its inner operations. It is empty if there were none. */
  inside(step: RunOperation): string {
    return [...step.inner.keys()].map((name) => `${Buffer.from(name).toString('hex')} ${this.#counts.get(name)}`).join('\n');
  }

  skipInside(step: RunOperation, note: string): void {
    for (const line of note.split('\n')) {
      const [name = '', count] = line.split(' ');
      this.#raise(Buffer.from(name, 'hex').toString(), Number(count), [...step.enclosing, step]);
    }
  }

  skipStored(step: RunOperation, stored: string): void {
    const [, name = stored, count = 1] = /^(.*) ↻([1-9]\d*)$/s.exec(stored) ?? [];
    this.#raise(name, Number(count), [...step.enclosing, step]);
  }

  #raise(name: string, count: number, steps: RunOperation[]): void {
    const before = this.#counts.get(name) ?? 0;
    for (const { inner } of steps) inner.set(name, inner.get(name) ?? before);
    for (const [key, { inner }] of this.#failed) if (inner.has(name)) this.#failed.delete(key);
    this.#counts.set(name, Math.max(before, count));
  }
}
