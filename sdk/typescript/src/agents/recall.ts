// What the model learns of earlier turns. The Python library has the same words.
import { Buffer } from 'node:buffer';
import type { ToolCallInfo, TurnNotes } from '../conversations.js';

/** The gateway allows the notes this much at any recall. */
const LEAST_NOTE_BYTES = 8000;

const OUTCOMES: Record<ToolCallInfo['state'], string> = {
  begun: 'was begun, and its outcome is unknown',
  asking: 'was waiting for an approval, and did not go on',
  approved: 'was approved and begun, and its outcome is unknown',
  failed: 'was declined or ended with an error, and may have had effects',
  done: 'was completed',
};

/** Returns a recall with which a turn remembers less, if there is one. */
export function lowerRecall(history: string, notes: string): number | undefined {
  if (history !== '[]') return Math.floor(Buffer.byteLength(history) / 2);
  return Buffer.byteLength(notes) > LEAST_NOTE_BYTES ? 0 : undefined;
}

/** Returns the notes on the turns that the history lacks, which stand before the user's message. */
export function retell(untold: readonly TurnNotes[]): string {
  return untold.map((turn) => `${noteOn(turn)}\n\n`).join('');
}

/** Leaves out what tools have returned, since this text counts as the user's. */
function noteOn({ state, input, calls, text }: TurnNotes): string {
  const facts = [
    state === 'finished' ? 'You have replied to this.' : 'Your reply to this was interrupted.',
    ...calls.map((call) => `${call.tool}(${call.arguments}) ${OUTCOMES[call.state] ?? OUTCOMES.begun}.`),
    ...(text ? [`You said: ${text}`] : []),
  ];
  return `${input}\n[${facts.join(' ')}]`;
}
