// The bounds of rule 4a. A head that misses events may itself keep them from happening, as it does when it has the permit of a limiter.

import type { RunOperation } from './operation.js';
import type { Entry, RunPast } from './past.js';

/** Only the timeout of the missed event ends such a hold. */
const UNBOUNDED = Number.POSITIVE_INFINITY;
/** The hold of a head for prompt events in a replay that is out of order, and that of a step whose work never ended. */
const SHORT_HOLD_MS = 1000;
/** A hold for older events is left to its time-out. It would become the step's duration, and so delay each later replay. */
const YOUNG_MS = 5000;

/** A hold ends only after this long without an event. */
export const LEAST_HOLD_MS = 100;

/** Returns for how long from its beginning a head is held for the events that it misses, or nothing if it is not held at all. */
export function holdOf(head: RunOperation, missed: readonly Entry[], open: readonly RunOperation[], past: RunPast): number | undefined {
  if (past.isCancelled(head.id)) return UNBOUNDED;
  const firstPlace = missed[0]?.place ?? 0;
  const isInOrder = open.every(({ id }) => (past.startOf(id)?.place ?? firstPlace) < firstPlace);
  const firstTookMs = durationOf(head, past);
  const missesLateBeginning = missed.some(({ isLate }) => isLate);
  if (missesLateBeginning && isInOrder) return UNBOUNDED;
  const isStoredWithoutClosing = head.kind === 'step' && past.isStored(head.stored) && !past.closingOf(head.id);
  const ageMs = missed.reduce((most, { event }) => Math.max(most, event.ageMs), 0);
  if (missesLateBeginning && isStoredWithoutClosing && ageMs < YOUNG_MS) return ageMs + SHORT_HOLD_MS;
  if (missesLateBeginning) return head.kind === 'step' ? firstTookMs : Math.max(timeOpen(head.id, past), SHORT_HOLD_MS);
  const keepsHold = isInOrder && (head.kind !== 'step' || past.beganBeforeFreedBatch(head.id));
  if (past.isInFreedBatch(head.id) && !keepsHold) return undefined;
  const [first] = missed;
  if (isInOrder && first && mayEndDeadline(first, head, past)) return Math.max(firstTookMs, first.event.ageMs + SHORT_HOLD_MS);
  return isInOrder ? firstTookMs : Math.min(firstTookMs, SHORT_HOLD_MS);
}

/** Returns whether a beginning has come next after that of the head, but not at once. A timer around several steps can fire so soon. */
function mayEndDeadline({ event, place }: Entry, head: RunOperation, past: RunPast): boolean {
  const own = past.startOf(head.id);
  return event.kind === 'begin' && place - 1 === own?.place && event.ageMs !== own.event.ageMs;
}

/** Returns how long a step first took. Waits, spawns and stored steps without a closing have no duration. */
function durationOf({ kind, id, stored }: RunOperation, past: RunPast): number {
  if (kind !== 'step') return UNBOUNDED;
  return past.isStored(stored) || past.closingOf(id) ? timeOpen(id, past) : SHORT_HOLD_MS;
}

function timeOpen(id: string, past: RunPast): number {
  const [beginning, closing] = [past.startOf(id), past.closingOf(id)];
  return beginning && closing ? closing.timeMs - beginning.timeMs : UNBOUNDED;
}
