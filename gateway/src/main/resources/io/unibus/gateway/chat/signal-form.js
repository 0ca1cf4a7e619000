// Says what a job waits for, and lets a person answer a signal. Only the handler knows whom it accepts, so "stored" is all that is promised.

import { byId, fill, moment } from './dom.js';
import { draftWarning } from './exact-text.js';
import { waitWords } from './flow-view.js';
import { GatewayError } from './gateway.js';

/** @import { Room } from './room.js' */
/** @import { Job } from './types.js' */
/** @typedef {{ room: Room, id: string, name: string, draft: string, state: 'open' | 'sending' | 'stored', problem: string }} Question */

const input = /** @type {HTMLTextAreaElement} */ (byId('signal-text'));
/** @type {Map<string, Question>} by job and signal, so that a draft never answers another question */
const questions = new Map();
/** @type {Question | undefined} */
let shown;

/**
 * Returns the job's present question, or else the one that was shown last.
 * @param {Room} room
 * @param {Job} job
 */
function questionOf(room, { id, awaited_signal: name }) {
  if (name === undefined) return shown?.id === id ? shown : undefined;
  const question = questions.get(id + name) ?? { room, id, name, draft: '', state: 'open', problem: '' };
  questions.set(id + name, question);
  return question;
}

/**
 * @param {Room} room
 * @param {Job | undefined} job
 * @param {string} me
 */
export function showWait(room, job, me) {
  const question = job && questionOf(room, job);
  if (question !== shown) input.value = question?.draft ?? '';
  shown = question;
  const isAsked = job?.awaited_signal !== undefined;
  const hasSent = job?.signals?.some(({ name, sender }) => name === question?.name && sender === me);
  // Any signal wakes the job for a moment, which must not take the box from somebody who types.
  const hasForm = Boolean(question?.draft) || (isAsked && !hasSent && question?.state !== 'stored');
  let status = '';
  if (hasSent && isAsked)
    status = 'Your answer is stored, but the job still waits. Its handler does not accept answers from you, so another member must answer.';
  else if (question?.state === 'stored' && !job?.ended_at) status = 'Your answer is stored. The handler decides whether it accepts it.';
  else if (hasForm && !isAsked) status = 'The job does not wait for this answer now.';
  byId('job-wait').hidden = !job?.waits_for && !hasForm && !status;
  byId('signal-form').hidden = !hasForm;
  byId('signal-send').ariaDisabled = String(!isAsked || question?.state !== 'open');
  fill(byId('wait-reason'), [job?.waits_for, job?.awaited_signal, job?.due_at], () =>
    job?.waits_for ? [...waitWords(job), ...(job.due_at && job.waits_for !== 'space' ? [' until ', moment(job.due_at)] : [])] : [],
  );
  fill(byId('signal-status'), status, () => [status]);
  fill(byId('signal-problem'), question?.problem, () => [question?.problem]);
  showWarning();
}

function showWarning() {
  fill(byId('signal-warning'), input.value, () => draftWarning(input.value));
}

/** @param {Question} question */
async function send(question) {
  Object.assign(question, { state: 'sending', problem: '' });
  byId('signal-send').ariaDisabled = 'true';
  try {
    await question.room.queue.signal(question.id, question.name, question.draft);
    Object.assign(question, { state: 'stored', draft: '' });
  } catch (thrown) {
    Object.assign(question, { state: 'open', problem: GatewayError.of(thrown).message });
  }
}

input.addEventListener('input', () => {
  if (shown) shown.draft = input.value;
  showWarning();
});
byId('signal-form').addEventListener('submit', (event) => {
  event.preventDefault();
  if (shown && byId('signal-send').ariaDisabled !== 'true') send(shown);
});
