// Shows the conversation: messages, the lines between them, and calls. Rows are kept, so that selection and scrolling stay.

import { pieceOf } from './content.js';
import { contentView, showAnswer, textView } from './content-view.js';
import { avatar, button, byId, el, fill, place, routeLink, rowOf, time } from './dom.js';

/** @import { Call, Notice, Outgoing, Room } from './room.js' */
/** @import { Message } from './types.js' */

const NEAR_PX = 80;
const GROUP_MS = 5 * 60_000;
const DAY = new Intl.DateTimeFormat(undefined, { dateStyle: 'full' });
const OUTGOING = { sending: 'sending…', sent: '✓ sent', stored: '✓ stored', failed: '✕ not sent', unknown: '? perhaps not sent' };
/** A shorter pause belongs to an answer. */
const SILENCE_MS = 3_000;
const CALLS = { done: '✓ done', stopped: 'stopped', failed: '✕ failed' };

const scroller = byId('scroller');
const list = byId('timeline');
/** @type {Map<string, HTMLElement>} */
const days = new Map();
/** @type {Room | undefined} */
let shownRoom;

/**
 * @param {Room} room
 * @param {Message} message
 * @param {string} me
 */
function messageRow(room, message, me) {
  return rowOf(message, () => {
    const { sender } = message;
    const name = message.sender_name ?? (sender ? room.nameOf(sender) : 'Unsigned');
    const author = el('bdi', 'name', name);
    author.title = sender ? `Signed by ${sender}` : 'This room is not encrypted: anybody in it, or a node, may have written this.';
    const isMine = message.mine || sender === me;
    const state = isMine && el('span', 'state', OUTGOING[message.cursor ? 'stored' : 'sent']);
    const head = el('div', 'head', author, isMine && el('span', 'tag', 'you'), time(Date.parse(message.sent_at)));
    const content = contentView(room, pieceOf(message), 'message');
    return el('article', 'message', avatar(sender ? name : '?', sender ?? ''), head, content, state);
  });
}

/**
 * @param {Room} room
 * @param {Outgoing} sent
 * @param {string} me
 */
function outgoingRow(room, sent, me) {
  const row = rowOf(sent, () => el('article', ''));
  row.className = `message outgoing ${sent.state}`;
  fill(row, sent.state, () => [
    avatar(room.nameOf(me), me),
    el('div', 'head', el('bdi', 'name', room.nameOf(me)), el('span', 'tag', 'you')),
    textView('message', sent.text),
    el('span', 'state', OUTGOING[sent.state]),
    sent.problem && el('p', 'problem', sent.problem),
    sent.problem && unsentActions(room, sent),
  ]);
  return row;
}

/**
 * @param {Room} room
 * @param {Outgoing} unsent
 */
function unsentActions(room, unsent) {
  /** @type {(text: string, action: 'edit' | 'dismiss') => HTMLElement} */
  const choice = (text, action) =>
    button('link', text, () => {
      room[action](unsent);
      byId('draft').focus();
    });
  return el('div', 'remedies', choice('Edit', 'edit'), choice('Dismiss', 'dismiss'));
}

/** @param {Call} call */
function stateOf({ state, at, heardAt, target }) {
  if (state !== 'running') return CALLS[state];
  const silence = Date.now() - (heardAt ?? at);
  if (silence < SILENCE_MS) return heardAt ? 'answering…' : 'waiting…';
  const seconds = Math.floor(silence / 1_000);
  const span = seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  return heardAt ? `last output ${span} ago` : `no ${target.service.takes_jobs ? 'result' : 'output'} for ${span}`;
}

/**
 * @param {Room} room
 * @param {Notice} notice
 */
function noticeRow(room, notice) {
  const row = rowOf(notice, () => el('p', `notice ${notice.tone}`));
  const words = room.wordsOf(notice);
  fill(row, words, () => [el('span', '', notice.tone === 'warning' && '⚠ ', words, ' · ', time(notice.at))]);
  return row;
}

/**
 * @param {Room} room
 * @param {Call} call
 */
function callRow(room, call) {
  const row = rowOf(call, () =>
    el(
      'article',
      '',
      el('div', 'head'),
      Object.assign(el('p', 'question', call.question), { dir: 'auto' }),
      el('div', 'answer'),
      el('p', 'problem'),
    ),
  );
  const [head, , answer, problem] = /** @type {[Element, Element, Element, Element]} */ (/** @type {unknown} */ (row.children));
  const { service, endpoint } = call.target;
  const isRunning = call.state === 'running';
  row.className = `call ${call.state}`;
  row.ariaBusy = String(isRunning);
  const job = () => (room.info.queue && call.jobId ? routeLink({ room: room.info.room_id, job: call.jobId }, 'Open the job') : 'a job');
  fill(head, [call.state, call.jobId], () => [
    el('code', 'name', service.name),
    el('span', 'hint', ...(service.takes_jobs ? [job()] : ['of ', el('bdi', '', room.nameOf(endpoint)), ' · private'])),
    el('span', 'state'),
    isRunning && button('', service.takes_jobs ? 'Stop waiting' : 'Stop', () => call.stop.abort()),
  ]);
  const state = stateOf(call);
  fill(/** @type {Element} */ (head.querySelector('.state')), state, () => [state]);
  showAnswer(answer, room, call);
  fill(problem, call.problem, () => [call.problem]);
  return row;
}

/** @param {number} at */
function dayRow(at) {
  const text = Number.isNaN(at) ? '' : DAY.format(at);
  const row = days.get(text) ?? el('p', 'day', el('span', '', text));
  days.set(text, row);
  return row;
}

/**
 * Returns the rows in order. Messages keep that of the room; the rest goes between them by its time, and what is on its way comes last.
 * @param {Room} room
 * @param {string} me
 */
function arrange(room, me) {
  const others = [
    ...room.notices.map((notice) => ({ at: notice.at, row: noticeRow(room, notice) })),
    ...room.calls.map((call) => ({ at: call.at, row: callRow(room, call) })),
    ...room.outgoing.filter((sent) => sent.problem).map((unsent) => ({ at: unsent.at, row: outgoingRow(room, unsent, me) })),
  ].sort((a, b) => a.at - b.at);
  /** @type {Set<HTMLElement>} a day that comes again, from a wrong clock, is named once */
  const arranged = new Set();
  /** @type {Message | undefined} */
  let previous;
  for (const message of room.messages) {
    const at = Date.parse(message.sent_at);
    const before = arranged.size;
    for (let next = others[0]; next && next.at <= at; next = others[0]) {
      arranged.add(dayRow(next.at)).add(next.row);
      others.shift();
    }
    arranged.add(dayRow(at));
    const isSameSender = arranged.size === before && message.sender !== undefined && previous?.sender === message.sender;
    const follows = isSameSender && Math.abs(at - Date.parse(previous?.sent_at ?? '')) < GROUP_MS;
    const row = messageRow(room, message, me);
    row.classList.toggle('follows', follows);
    arranged.add(row);
    previous = message;
  }
  const underWay = room.outgoing.filter((sent) => !sent.problem);
  return [...arranged, ...others.map((other) => other.row), ...underWay.map((sent) => outgoingRow(room, sent, me))];
}

/**
 * @param {Room | undefined} room
 * @param {string} me
 */
export function showTimeline(room, me) {
  if (room !== shownRoom && shownRoom) shownRoom.isScrolledBack = false;
  else trackScrolling();
  const anchor = list.querySelector('.message');
  const anchorTop = anchor?.getBoundingClientRect().top ?? 0;
  const isLive = room === shownRoom && anchor !== null && !room?.isScrolledBack;
  shownRoom = room;
  list.ariaLive = isLive ? 'polite' : 'off'; // a screen reader reads what is new, not a page of the past
  place(list, room ? arrange(room, me) : []);
  if (!room?.isScrolledBack) scrollToEnd();
  else if (anchor?.isConnected) scroller.scrollTop += anchor.getBoundingClientRect().top - anchorTop;
  lastTop = scroller.scrollTop;
  if (scroller.scrollTop < NEAR_PX) room?.loadOlder();
}

let lastTop = 0;

/** Notes where the reader has scrolled to. A row that grows or a window that shrinks is no scrolling. */
function trackScrolling() {
  if (scroller.scrollTop !== lastTop) notePosition();
}

function notePosition() {
  if (!shownRoom) return;
  lastTop = scroller.scrollTop;
  shownRoom.isScrolledBack = scroller.scrollHeight - scroller.scrollTop - scroller.clientHeight > NEAR_PX;
  byId('newest').hidden = !shownRoom.isScrolledBack;
}

export function scrollToEnd() {
  scroller.scrollTop = scroller.scrollHeight;
  lastTop = scroller.scrollTop;
  if (shownRoom) shownRoom.isScrolledBack = false;
  byId('newest').hidden = true;
}

scroller.addEventListener('scroll', () => {
  trackScrolling();
  if (scroller.scrollTop < NEAR_PX) shownRoom?.loadOlder();
});
list.addEventListener('click', notePosition); // what the reader unfolds stays in view
const resizes = new ResizeObserver(() => shownRoom?.isScrolledBack || scrollToEnd());
resizes.observe(scroller);
resizes.observe(list); // pictures and long answers grow by themselves
byId('newest').addEventListener('click', scrollToEnd);
