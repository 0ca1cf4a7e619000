// Connects the gateway, the rooms and the parts of the page.

import { showDetails } from './details.js';
import { invite } from './dialogs.js';
import { button, byId, el, fill } from './dom.js';
import { Gateway, GatewayError, pause } from './gateway.js';
import { Room } from './room.js';
import { showConnection, showHead, showRooms } from './status.js';
import { scrollToEnd, showTimeline } from './timeline.js';

/** @import { Target } from './room.js' */
/** @import { BusEvent, Invitation, RoomInfo } from './types.js' */

/** The number of rooms that count new messages before they are opened. */
const FOLLOWED_ROOMS = 20;
const FRAME_MS = 30;

const gateway = new Gateway(onFeedState, onEvent);
const draft = /** @type {HTMLTextAreaElement} */ (byId('draft'));
const send = /** @type {HTMLButtonElement} */ (byId('send'));
/** @type {Map<string, Room>} */
const rooms = new Map();
/** @type {Room | undefined} */
let current;
let me = '';
let isOnBus = true;
let hasList = false;
let listProblem = '';
let isDue = false;
let listing = Promise.resolve();
let isListingDue = false;

const fragment = () => new URLSearchParams(location.hash.slice(1));

function changed() {
  if (isDue) return;
  isDue = true;
  setTimeout(show, FRAME_MS);
}

function show() {
  isDue = false;
  const sorted = [...rooms.values()].sort((a, b) => a.info.subject.localeCompare(b.info.subject));
  const chosen = sorted.find((room) => room.info.room_id === fragment().get('room')) ?? current ?? (hasList ? sorted[0] : undefined);
  if (chosen !== current) {
    if (current) current.draft = draft.value;
    draft.value = chosen?.draft ?? '';
    current = chosen;
  }
  for (const room of sorted.filter((each) => each.isUsable).slice(0, FOLLOWED_ROOMS)) room.follow();
  current?.follow();
  if (current?.isLoaded) current.attend();
  if (current && !document.hidden) current.unread = 0;
  showConnection(gateway.state, isOnBus, listProblem);
  showRooms(sorted, current);
  showHead(current, hasList && sorted.length === 0);
  showDetails(current, me, aim);
  showComposer();
  showTimeline(current, me);
}

function showComposer() {
  const target = current?.target;
  byId('composer').hidden = !current?.isUsable;
  send.disabled = gateway.state !== 'open' || !current?.isLoaded;
  send.textContent = !target ? 'Send' : target.service.takes_jobs ? 'Submit' : 'Call';
  draft.placeholder = draft.ariaLabel = target ? `Input for ${target.service.name}` : `Message ${current?.info.subject}`;
  fill(byId('target'), target, () =>
    target
      ? [el('span', '', 'To ', el('code', 'name', target.service.name)), button('link', 'Back to the room', () => aim(undefined))]
      : [],
  );
}

/** @param {Target | undefined} target */
function aim(target) {
  if (current) current.target = target;
  showPane('talk');
  draft.focus();
  changed();
}

/** @param {'talk' | 'rooms' | 'details'} pane the one that a narrow window shows */
function showPane(pane) {
  byId('app').dataset.pane = pane;
  byId('show-rooms').ariaExpanded = String(pane === 'rooms');
  byId('show-details').ariaExpanded = String(pane === 'details');
}

/** @param {RoomInfo} info */
function roomOf(info) {
  const room = rooms.get(info.room_id) ?? new Room(info, gateway, changed);
  rooms.set(info.room_id, room);
  return room;
}

/** Lists the rooms anew, after the listing that is under way. */
function relist() {
  if (isListingDue) return listing;
  isListingDue = true;
  listing = listing.then(async () => {
    isListingDue = false;
    try {
      await list();
      listProblem = '';
    } catch (thrown) {
      listProblem = GatewayError.of(thrown).message;
    }
    changed();
  });
  return listing;
}

async function list() {
  me ||= (await gateway.ask('hello')).endpoint;
  /** @type {{ rooms: RoomInfo[] }} */
  const mine = await gateway.ask('rooms.list');
  /** @type {{ invitations: Invitation[] }} */
  const { invitations } = await gateway.ask('invitations.list');
  for (const info of mine.rooms) {
    const room = roomOf(info);
    if (!room.isLoaded) room.info = info;
    room.invitation = invitations.find((offer) => offer.room_id === info.room_id);
    if (room.invitation) room.hasLeft = false;
  }
  hasList = true;
}

function onFeedState() {
  if (gateway.state === 'open') relist();
  changed();
}

/** @param {BusEvent} event */
function onEvent(event) {
  if (event.room_id) roomOf({ room_id: event.room_id, subject: event.subject ?? event.room_id }).take(event);
  if (event.kind === 'connected' || event.kind === 'disconnected') isOnBus = event.kind === 'connected';
  if (['connected', 'room-joined', 'room-broken', 'invitation'].includes(event.kind)) relist();
  changed();
}

/**
 * Repeats what no event announces, while somebody looks.
 * @param {number} millis
 * @param {() => Promise<void> | undefined} task
 */
async function every(millis, task) {
  for (;;) {
    await pause(millis);
    if (!document.hidden && gateway.state === 'open') await task();
  }
}

byId('composer').addEventListener('submit', (event) => {
  event.preventDefault();
  if (!current || send.disabled || !(current.target || draft.value.trim())) return;
  if (current.target) current.call(current.target, draft.value);
  else current.send(draft.value);
  current.target = undefined;
  draft.value = '';
  draft.focus();
  scrollToEnd();
});
draft.addEventListener('keydown', (event) => {
  if (event.key === 'Escape') aim(undefined);
  if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
  event.preventDefault();
  draft.form?.requestSubmit();
});
for (const pane of /** @type {const} */ (['rooms', 'details'])) {
  byId(`show-${pane}`).addEventListener('click', () => {
    showPane(byId('app').dataset.pane === pane ? 'talk' : pane);
    if (pane === 'rooms') byId('rooms').querySelector('a')?.focus();
  });
}
byId('rooms').addEventListener('click', () => showPane('talk'));
byId('invite').addEventListener('click', () => current && invite(current));
document.addEventListener('keydown', (event) => event.key === 'Escape' && showPane('talk'));
document.addEventListener('visibilitychange', changed);
window.addEventListener('hashchange', () => (fragment().has('token') ? location.reload() : changed()));

const rest = fragment();
const token = rest.get('token');
rest.delete('token');
history.replaceState(null, '', `#${rest}`);
gateway.run(token);
every(2_000, () => current?.refreshJobs());
every(10_000, () => current?.refreshMembers());
every(15_000, relist);
changed();
