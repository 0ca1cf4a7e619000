import type { Body } from '../types.js';
import { ignore } from '../waiting.js';

const REPLACEMENT = '\ufffd';

/** Joins a surrogate pair that is cut between two emits of one step, and replaces a lone half. UTF-8 cannot hold one. */
export class OutputJoiner {
  /** The halves that wait for their other half, by the number of their step. */
  readonly #held = new Map<number | undefined, { half: string; type: string; send(text: string): Promise<void> }>();

  async emit(body: Body, step: number | undefined, emit: (body: Body) => Promise<void>): Promise<void> {
    const part = textOf(body);
    if (this.#held.get(step)?.type !== part?.type) this.endStep(step);
    if (!part) return await emit(body);
    const { type } = part;
    const send = (text: string) => emit(typeof body === 'string' ? text : { type, text });
    let text = (this.#held.get(step)?.half ?? '') + part.text;
    this.#held.delete(step);
    const half = text.slice(-1);
    if (/[\ud800-\udbff]/.test(half)) {
      this.#held.set(step, { half, type, send });
      text = text.slice(0, -1);
      if (!text) return;
    }
    await send(text.replace(/\p{Surrogate}/gu, REPLACEMENT));
  }

  endStep(step: number | undefined): void {
    this.#held.get(step)?.send(REPLACEMENT).catch(ignore);
    this.#held.delete(step);
  }

  end(): void {
    for (const step of this.#held.keys()) this.endStep(step);
  }
}

function textOf(body: Body): { type: string; text: string } | undefined {
  if (typeof body === 'string') return { type: 'text/plain', text: body };
  const fields = Object(body);
  return !(fields.data instanceof Uint8Array) && typeof fields.type === 'string' && typeof fields.text === 'string' ? fields : undefined;
}
