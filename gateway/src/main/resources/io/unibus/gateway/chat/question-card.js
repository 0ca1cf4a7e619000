// Shows one question with its answers. A card is built once, so that a refresh disturbs neither typing nor a click.

import { confirmAction } from './dialogs.js';
import { button, el, fill, moment, problemLine, routeLink } from './dom.js';
import { draftWarning, exactLabel, revealed } from './exact-text.js';
import { shortId } from './job-view.js';
import { asTyped, mixesDirections, wordingOf } from './question-text.js';

/** @import { Reply } from './questions.js' */
/** @import { Room } from './room.js' */

/** A click this soon after a card has appeared or moved was aimed at something else. */
const SETTLE_MS = 1_000;
const MIXED = 'This question mixes writing directions. “As typed” shows its characters in their stored order.';

export class QuestionCard {
  #text = el('div', 'text folded');
  #source = button('quiet', 'As typed', () => this.#showText(this.#source.ariaPressed !== 'true'));
  #again = button('quiet', 'Ask again…', () => this.#askAgain());
  #unfold = button('link', 'Read the whole question', () => this.#showAll());
  #input = Object.assign(el('textarea', ''), { rows: 1, dir: 'auto' });
  #answers = Object.assign(el('div', 'choices'), { role: 'group', ariaLabel: 'Answers' });
  #form = el('div', 'reply', this.#input, this.#answers);
  #status = Object.assign(el('p', 'hint'), { role: 'status' });
  #warning = el('p', 'hint caution');
  #problem = problemLine();
  /** The timer that ends the wait after a move; 0 without one. */
  #settling = 0;
  #wasPressedEarly = false;
  #room;
  #reply;

  /**
   * @param {Room} room
   * @param {Reply} reply
   */
  constructor(room, reply) {
    this.#room = room;
    this.#reply = reply;
    const { job, service, name, text, choices } = reply.question;
    const origin = routeLink({ room: room.info.room_id, job }, el('code', 'name', service), ' ', shortId({ id: job }));
    const title = el('p', 'origin', origin, ' asks ', el('code', '', exactLabel(name)));
    const wording = el('blockquote', 'wording', this.#text);
    const caution = [text, ...choices].some(mixesDirections) && el('p', 'hint caution', MIXED);
    const foot = el('div', 'bar', this.#status, this.#again, this.#source);
    this.element = el('article', 'ask', title, wording, this.#unfold, caution, this.#form, this.#warning, foot, this.#problem);
    Object.assign(this.element, { ariaLabel: `Question of job ${shortId({ id: job })}`, tabIndex: -1 });
    this.#buildForm();
    this.#showText(false);
  }

  #buildForm() {
    const { choices } = this.#reply.question;
    const label = choices.length > 0 ? 'Comment (optional)' : 'Your answer';
    Object.assign(this.#input, { value: this.#reply.draft, placeholder: label, ariaLabel: label, required: choices.length === 0 });
    this.#input.addEventListener('input', () => this.#room.questions.edit(this.#reply, this.#input.value));
    // The label keeps a choice from sounding like one of the page's own buttons.
    const buttons = choices.map((each) => button('', '', () => this.#send(each), `Answer: ${revealed(each)}`));
    if (choices.length === 0) this.#answers.append(button('', 'Send answer', () => this.#send()));
    else this.#answers.append(el('span', 'hint', 'Answer'), ...buttons);
    for (const press of ['pointerdown', 'keydown']) {
      this.#answers.addEventListener(press, () => {
        this.#wasPressedEarly = this.#settling !== 0;
      });
    }
  }

  /** Where the answers are in the window. */
  get position() {
    const { x, y } = this.#answers.getBoundingClientRect();
    return `${Math.round(x)} ${Math.round(y)}`;
  }

  /** Ignores clicks until the person has had the time to see what is under the pointer now. */
  settle() {
    clearTimeout(this.#settling);
    this.#settling = setTimeout(() => {
      this.#settling = 0;
      this.#showAnswers();
    }, SETTLE_MS);
    this.#showAnswers();
  }

  update() {
    const { question, state, isOpen, problem, draft } = this.#reply;
    const isCut = this.#text.classList.contains('folded') && this.#text.scrollHeight > this.#text.clientHeight + 1;
    this.#unfold.hidden = !isCut;
    this.#form.hidden = isCut || !question.may_answer;
    const offersRepeat = !question.may_answer || this.#room.questions.job === question.job;
    this.#again.hidden = this.#room.info.role !== 'owner' || !this.#reply.canSend || !offersRepeat;
    this.#input.readOnly = state !== 'unsent';
    this.element.dataset.state = state === 'stored' ? state : isOpen && question.may_answer ? 'open' : 'inactive';
    this.#showAnswers();
    fill(this.#status, [state, isOpen, question.may_answer, new Date().toDateString()], () => this.#statusWords());
    fill(this.#warning, draft, () => draftWarning(draft));
    fill(this.#problem, problem, () => [problem]);
  }

  #statusWords() {
    const { question, state, isOpen } = this.#reply;
    if (state !== 'unsent') return [state === 'stored' ? '✓ Your answer is stored.' : 'Sending…'];
    if (!isOpen) return ['No longer open.'];
    if (question.may_answer) return question.due_at ? ['Open until ', moment(question.due_at)] : ['Asked ', moment(question.asked_at)];
    const names = question.allow.flatMap((allowed) => {
      const member = this.#room.members.find(({ endpoint, name }) => allowed === endpoint || allowed === name);
      return member ? revealed(this.#room.nameOf(member.endpoint)) : [];
    });
    return ['For ', el('bdi', '', question.allow.length > 0 ? names.join(', ') || 'others' : 'the owners'), '. You cannot answer.'];
  }

  #showAnswers() {
    const { question, canSend, state, choice } = this.#reply;
    this.#answers.querySelectorAll('button').forEach((answer, index) => {
      answer.ariaDisabled = String(!canSend || this.#settling !== 0);
      answer.classList.toggle('chosen', state === 'stored' && question.choices[index] === choice);
    });
  }

  /** @param {boolean} isSource */
  #showText(isSource) {
    this.#source.ariaPressed = String(isSource);
    const { text, choices } = this.#reply.question;
    this.#text.replaceChildren((isSource ? asTyped : wordingOf)(text));
    const buttons = this.#answers.querySelectorAll('button');
    for (const [index, choice] of choices.entries()) buttons[index]?.replaceChildren((isSource ? asTyped : exactLabel)(choice));
    this.update();
    this.settle();
  }

  #askAgain() {
    const effect = 'A worker will replace it, with a new time-out and the present keys of those who may answer. Until then it stays open.';
    confirmAction('Ask this question again?', effect, 'Ask again', () => this.#room.questions.askAgain(this.#reply));
  }

  #showAll() {
    this.#text.classList.remove('folded');
    this.element.focus({ preventScroll: true });
    this.update();
    this.settle();
  }

  /** @param {string} [choice] */
  #send(choice) {
    const isMeant = this.#settling === 0 && !this.#wasPressedEarly;
    this.#wasPressedEarly = false;
    if (isMeant && this.#reply.canSend && this.#input.reportValidity()) this.#room.questions.send(this.#reply, choice);
  }
}
