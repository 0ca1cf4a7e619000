// Shows the conversations of a queue, or one of them with its input box.

import { isAgent, randomName } from './agents.js';
import { sendsDraft } from './composer.js';
import { button, byId, counted, el, fill, moment, place, route, routeLink } from './dom.js';
import { keepCards } from './question-list.js';
import { TurnView } from './turn-view.js';

/** @import { Conversation } from './agents.js' */
/** @import { QuestionCard } from './question-card.js' */
/** @import { Reply } from './questions.js' */
/** @import { Room } from './room.js' */
/** @import { Turn } from './turn.js' */

const NEAR_END_PIXELS = 40;

const input = /** @type {HTMLTextAreaElement} */ (byId('agent-draft'));
const scroller = byId('agent-scroller');
/** @type {Map<Turn, TurnView>} */
let views = new Map();
/** @type {Map<Reply, QuestionCard>} */
let cards = new Map();
/** @type {Conversation | undefined} */
let shown;
/** @type {Turn | undefined} the turn of which the input box says that a message stops it */
let asking;
let followsEnd = true;
let lastTop = 0;

/**
 * @param {Room} room
 * @param {string} service
 */
export function newConversation(room, service) {
  location.hash = route({ room: room.info.room_id, view: 'agents', service, group: randomName('chat') });
}

/**
 * @param {Room | undefined} room
 * @param {string} me
 */
export function showAgents(room, me) {
  const conversation = room?.agents.conversation;
  byId('agents').hidden = !room || Boolean(conversation);
  byId('agent').hidden = !conversation;
  if (conversation && conversation !== shown) {
    followsEnd = true;
    input.focus();
  }
  shown = conversation;
  if (!room) return;
  if (!conversation) return showList(room);
  showInput(room, conversation, me);
  showTurns(room, conversation, me);
}

/** @param {Room} room */
function showList(room) {
  const id = room.info.room_id;
  const offers = [...room.present.values()].flatMap(({ services }) => services.filter((service) => service.takes_jobs));
  const agents = offers.filter(isAgent).map(({ name }) => name);
  const names = [...new Set([...agents.sort(), ...offers.map(({ name }) => name).sort()])];
  fill(byId('agent-offers'), [id, names, agents], () => [
    names.length === 0 && el('p', 'hint', 'No worker is present. Start an agent, and it appears here.'),
    ...names.map((name) => button(agents.includes(name) ? 'primary' : '', `Chat with ${name}`, () => newConversation(room, name))),
  ]);
  const { value, problem } = room.agents.list;
  const { conversations = [], unanswered = [], more } = value ?? {};
  /** @type {(service: string, group: string, state: string, at: string) => HTMLElement} */
  const row = (service, group, state, at) => {
    const link = routeLink({ room: id, view: 'agents', service, group }, el('code', 'name', service), ' ', el('bdi', '', group));
    return el('li', 'bar', link, el('span', 'state', `${state} · `, moment(at)));
  };
  fill(byId('conversations'), [id, value, problem], () => [
    problem
      ? el('li', 'problem', problem)
      : conversations.length + unanswered.length === 0 && el('li', 'hint', value ? 'None yet.' : 'Loading…'),
    ...unanswered.map(({ service, group = '', submitted_at }) => row(service, group, 'waits for the agent', submitted_at)),
    ...conversations.map(({ service, group, turns, updated_at }) => row(service, group, counted(turns, 'turn'), updated_at)),
    more && el('li', 'hint', 'Older conversations are not listed.'),
  ]);
}

/**
 * @param {Room} room
 * @param {Conversation} conversation
 * @param {string} me
 */
function showTurns(room, conversation, me) {
  const { service, group, turns, hasOlder } = conversation;
  fill(byId('agent-title'), [room.info.room_id, service, group], () => [
    el('p', '', el('code', 'name', service), ' ', el('bdi', 'hint', group)),
    button('link', 'New conversation', () => newConversation(room, service)),
  ]);
  byId('agent-older').hidden = !hasOlder;
  const replies = room.questions.replies.filter(({ question }) => turns.some(({ id }) => id === question.job));
  cards = keepCards(room, replies);
  views = new Map(turns.map((turn) => [turn, views.get(turn) ?? new TurnView(room, turn)]));
  const rows = [...views.values()].map((view) => view.element);
  place(byId('turns'), rows);
  for (const view of views.values()) view.update(conversation, cards, me);
  for (const card of cards.values()) card.update();
}

/**
 * @param {Room} room
 * @param {Conversation} conversation
 * @param {string} me
 */
function showInput(room, { service, active, draft, isSending, problem, poll }, me) {
  const mayStop = active?.mayBeChangedBy(me) && !active.job?.cancelling;
  asking = mayStop && active?.asks ? active : undefined;
  if (input.value !== draft.text) input.value = draft.text;
  input.readOnly = isSending;
  input.placeholder = input.ariaLabel = `Message ${service}`;
  byId('agent-stop').hidden = !mayStop;
  byId('agent-send').ariaDisabled = String(isSending);
  const hint = asking ? 'A new message stops the turn that asks.' : `All members of ${room.info.subject} can read this.`;
  fill(byId('agent-hint'), hint, () => [hint]);
  const stale = poll.problem || room.questions.poll.problem;
  fill(byId('agent-problem'), [problem, stale], () => [problem || (stale && `This view is not up to date: ${stale}`)]);
}

// A growing text draws itself between two frames of the page, and may move a card then.
const resizes = new ResizeObserver(() => {
  if (followsEnd) scroller.scrollTop = scroller.scrollHeight;
  for (const card of cards.values()) card.settle();
});
resizes.observe(byId('turns'));
resizes.observe(scroller);
scroller.addEventListener('scroll', () => {
  const { scrollTop, scrollHeight, clientHeight } = scroller;
  followsEnd = scrollHeight - scrollTop - clientHeight < NEAR_END_PIXELS || (followsEnd && scrollTop >= lastTop);
  lastTop = scrollTop;
});
byId('agent-older').addEventListener('click', () => shown?.loadOlder());
byId('agent-stop').addEventListener('click', () => {
  if (shown?.active) shown.change('cancel', shown.active);
  input.focus();
});
byId('agent-form').addEventListener('submit', (event) => {
  event.preventDefault();
  followsEnd = true;
  shown?.send(asking);
  input.focus();
});
input.addEventListener('input', () => shown?.edit(input.value));
input.addEventListener('keydown', (event) => {
  if (!sendsDraft(event)) return;
  event.preventDefault();
  input.form?.requestSubmit();
});
