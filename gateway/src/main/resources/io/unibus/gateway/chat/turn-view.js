// Shows one turn: the message, and then the agent's texts, tools and questions in their order.

import { pieceOf } from './content.js';
import { contentView } from './content-view.js';
import { button, el, fill, moment, place, routeLink } from './dom.js';
import { exactLabel, revealed } from './exact-text.js';
import { waitWords } from './flow-view.js';
import { withoutFrames } from './job-view.js';
import { wordingOf } from './question-text.js';
import { TextView } from './text-view.js';

/** @import { Conversation } from './agents.js' */
/** @import { Child } from './dom.js' */
/** @import { QuestionCard } from './question-card.js' */
/** @import { Reply } from './questions.js' */
/** @import { Room } from './room.js' */
/** @import { Turn } from './turn.js' */
/** @import { StoryEvent, ToolCall } from './types.js' */

/** @type {Record<string, [string, string]>} the style and the words for each state of a call in an open turn */
const CALL_STATES = {
  begun: ['running', 'begun'],
  asking: ['delayed', 'asks'],
  approved: ['running', 'approved'],
  failed: ['failed', 'declined or failed'],
  done: ['done', 'done'],
};

export class TurnView {
  #message = el('div', 'said');
  #parts = el('div', 'answer');
  #status = el('div', 'turn-status');
  element = el('li', 'turn', this.#message, this.#parts, this.#status);
  /** @type {TextView[]} */ #texts = [];
  /** @type {Map<string, HTMLElement>} */ #slots = new Map();
  #room;
  #turn;

  /**
   * @param {Room} room
   * @param {Turn} turn
   */
  constructor(room, turn) {
    this.#room = room;
    this.#turn = turn;
  }

  /**
   * @param {Conversation} conversation
   * @param {Map<Reply, QuestionCard>} cards
   * @param {string} me
   */
  update(conversation, cards, me) {
    const { record, job, content, at, isOpen, asks } = this.#turn;
    const input = record?.input ?? content.value?.text ?? '…';
    const author = job && this.#room.nameOf(job.submitter);
    fill(this.#message, [input, author], () => [
      el('p', 'hint', el('bdi', '', author), ' ', moment(at)),
      Object.assign(el('p', 'bubble', input), { dir: 'auto' }),
    ]);
    this.element.ariaBusy = String(isOpen && !asks);
    place(this.#parts, this.#partsWith(this.#questions(cards)));
    this.#showStatus(conversation, me);
  }

  /** @type {(key: string, state: unknown, build: () => Child[]) => HTMLElement} */
  #slot(key, state, build) {
    const slot = this.#slots.get(key) ?? el('div', '');
    this.#slots.set(key, slot);
    fill(slot, state, build);
    return slot;
  }

  /** @type {(index: number, text: string) => HTMLElement[]} */
  #text(index, text) {
    const view = this.#texts[index] ?? new TextView('markdown', Infinity);
    this.#texts[index] = view;
    view.show(text);
    return text ? [view.element] : [];
  }

  /**
   * Returns the cards of the open questions, and what became of the others.
   * @param {Map<Reply, QuestionCard>} cards
   */
  #questions(cards) {
    const story = this.#turn.story.value?.story ?? [];
    const shown = [...cards].filter(([{ question, problem }]) => {
      const isDecided = story.some((event) => event.kind === 'question' && event.question === question.id && event.outcome !== 'open');
      return question.job === this.#turn.id && (problem || !isDecided);
    });
    const past = story.filter(
      ({ kind, question, outcome }) =>
        kind === 'question' && (outcome !== 'open' || !shown.some(([reply]) => reply.question.id === question)),
    );
    return [
      ...past.map((asked) => {
        const answer = story.find(({ question, outcome }) => question === asked.question && outcome === 'accepted');
        return {
          name: asked.name ?? '',
          element: this.#slot(`question ${asked.question}`, [asked, answer], () => [this.#decision(asked, answer)]),
        };
      }),
      ...shown.map(([{ question }, { element }]) => ({ name: question.name, element })),
    ];
  }

  /**
   * @param {StoryEvent} asked
   * @param {StoryEvent | undefined} answer
   */
  #decision({ text, outcome = '' }, answer) {
    const who = answer?.by ? revealed(answer.by_name ?? this.#room.nameOf(answer.by)) : 'A member';
    const verdict = answer
      ? el('p', '', el('bdi', 'name', who), ' answered ', el('strong', '', exactLabel(answer.text ?? '')))
      : el('p', '', el('span', 'pill', outcome.replace('-', ' ')));
    return el(
      'div',
      'decision',
      text && el('blockquote', 'wording', wordingOf(text)),
      verdict,
      answer?.comment && el('p', 'hint', exactLabel(answer.comment)),
    );
  }

  /** @param {{ name: string, element: HTMLElement }[]} questions a tool's questions are named after the key of its call */
  #partsWith(questions) {
    const { record, liveText, result, isOpen } = this.#turn;
    const { said = [], calls = [] } = record ?? {};
    const texts = said.map(({ number, text }, index) => ({ rank: number, parts: this.#text(index, text) }));
    const tools = calls.map((call) => {
      const own = questions.filter(({ name }) => name === call.key || name.startsWith(`${call.key} question `));
      const row = this.#slot(`call ${call.key}`, [call, isOpen], () => [callRow(call, isOpen)]);
      return { rank: call.after, parts: [row, ...own.map(({ element }) => element)] };
    });
    const stored = [...texts, ...tools].sort((a, b) => a.rank - b.rank).flatMap(({ parts }) => parts);
    const { value } = result;
    const plain = value && !record ? [this.#slot('result', true, () => [contentView(this.#room, pieceOf(value), 'markdown')])] : [];
    return [...new Set([...stored, ...this.#text(said.length, liveText), ...questions.map(({ element }) => element), ...plain])];
  }

  /**
   * @param {Conversation} conversation
   * @param {string} me
   */
  #showStatus(conversation, me) {
    const turn = this.#turn;
    const { id, job, problem } = turn;
    const [tone, ...words] = turn.isOpen ? progressOf(turn, conversation) : endingOf(turn);
    const mayRetry = job?.phase === 'failed' && job.undo !== 'undone' && turn === conversation.turns.at(-1) && turn.mayBeChangedBy(me);
    fill(this.#status, [words, job?.phase, job?.due_at, job?.awaited_signal, mayRetry, problem], () => [
      words.length > 0 && el('p', tone, ...words),
      mayRetry && button('', 'Retry', () => conversation.change('retry', turn)),
      routeLink({ room: this.#room.info.room_id, job: id }, 'Open the job'),
      problem && el('p', 'problem', `A part could not be read: ${problem}`),
    ]);
  }
}

/**
 * @param {ToolCall} call
 * @param {boolean} isOpen
 */
function callRow({ tool, arguments: given, state }, isOpen) {
  const isCut = !isOpen && state !== 'done' && state !== 'failed';
  const [tone, words] = isCut
    ? ['delayed', state === 'asking' ? 'stopped while asking' : 'outcome unknown']
    : (CALL_STATES[state] ?? ['', state]);
  return el('p', 'tool', el('code', 'name', revealed(tool)), el('code', 'hint', revealed(given)), el('span', `pill ${tone}`, words));
}

/**
 * @param {Turn} turn
 * @param {Conversation} conversation
 * @returns {[string, ...Child[]]} a style and the words
 */
function progressOf({ id, job, obstacle, asks }, { active, turns }) {
  if (job?.undo === 'undoing') return ['hint', 'Undoing its steps…'];
  if (job?.cancelling) return ['hint', 'Stopping…'];
  if (id !== active?.id) return ['hint', 'Waits for the turn before'];
  const hasLater = turns.some((other) => other.isOpen && other.id !== id);
  if (asks && hasLater) return ['banner', 'The agent has not read the message below. Press Stop to drop this question and go on with it.'];
  if (asks) return ['hint', 'Waits for an answer'];
  if (job?.waits_for) return ['hint', ...waitWords(job)];
  if (job?.phase === 'delayed' && job.due_at) {
    const error = job.errors?.at(-1);
    return ['hint caution', 'Goes on at ', moment(job.due_at), error && `. Attempt ${error.attempt} failed: ${withoutFrames(error)}`];
  }
  if (job?.phase === 'running' && job.progress) return ['hint caution', `Answering… ${revealed(job.progress)}`];
  const reason = job?.phase === 'waiting' && obstacle.isAnswered && obstacle.value?.obstacle;
  return reason ? ['hint caution', `Waits, since ${revealed(reason.text)}.`] : ['hint', 'Answering…'];
}

/**
 * @param {Turn} turn
 * @returns {[string, ...Child[]]}
 */
function endingOf({ job, record, liveText }) {
  if (job?.phase === 'failed')
    return ['problem', `Failed${job.error === 'failed' ? '' : ` as ${job.error}`}. ${withoutFrames(job.errors?.at(-1))}`];
  if (job?.phase === 'cancelled') return ['hint caution', 'Stopped.', liveText && ' The unfinished text is not kept.'];
  if (record?.state === 'interrupted') return ['hint caution', 'This turn was stopped, or has failed.'];
  return record ? [''] : ['hint', 'Not part of a stored conversation'];
}
