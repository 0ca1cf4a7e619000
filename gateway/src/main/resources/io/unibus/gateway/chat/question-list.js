// Lists the questions of a queue or of one job, and keeps a click from reaching a card that has just come under the pointer.

import { byId, counted, fill, place } from './dom.js';
import { QuestionCard } from './question-card.js';

/** @import { Questions, Reply } from './questions.js' */
/** @import { Room } from './room.js' */

/** @type {Map<Reply, QuestionCard>} */
let cards = new Map();
/** @type {Questions | undefined} */
let shown;

/**
 * Draws the page, and lets each card settle that this has moved. Any part can move them, such as a banner.
 * @param {() => void} draw
 */
export function guardingAnswers(draw) {
  const before = new Map([...cards.values()].map((card) => [card, card.position]));
  draw();
  for (const card of cards.values()) if (card.position !== before.get(card)) card.settle();
}

/**
 * Returns the cards for some replies, and drops all others.
 * @param {Room | undefined} room
 * @param {Reply[]} replies
 */
export function keepCards(room, replies) {
  cards = new Map(room && replies.map((reply) => [reply, cards.get(reply) ?? new QuestionCard(room, reply)]));
  return cards;
}

/**
 * @param {Room | undefined} room the queue whose jobs are shown
 * @param {string | null} jobId
 */
export function showQuestions(room, jobId) {
  if (shown) shown.isInUse = false;
  shown = room?.questions;
  const replies = (shown?.replies ?? [])
    .filter(({ question }) => !jobId || question.job === jobId)
    .sort((a, b) => Number(b.question.may_answer) - Number(a.question.may_answer));
  keepCards(room, replies);
  const list = byId(jobId ? 'job-questions' : 'question-list');
  const elements = [...cards.values()].map((card) => card.element);
  place(list, elements);
  if (!shown) return;
  shown.isInUse = !jobId && !document.hidden && list.matches(':hover, :has(:is(textarea, button):focus)');
  if (!jobId) showSummary(shown);
  for (const card of cards.values()) card.update();
}

/** @param {Questions} questions */
function showSummary({ replies, total, mine }) {
  const open = replies.filter((reply) => reply.isOpen).length;
  const title = counted(total, 'open question') + (mine < total ? `, ${mine.toLocaleString()} for you` : '');
  const rest = total > open && `${(total - open).toLocaleString()} more will follow as these are answered.`;
  byId('questions').hidden = replies.length === 0;
  byId('questions-clear').hidden = open === replies.length;
  fill(byId('questions-count'), title, () => [title]);
  fill(byId('questions-rest'), rest, () => [rest]);
}

byId('questions-clear').addEventListener('click', () => {
  shown?.clearClosed();
  byId('questions-count').focus();
});
