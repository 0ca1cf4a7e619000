// Shows the state of things: the list of rooms, the head of one, lost connections and alarms.

import { button, byId, counted, el, fill, routeLink } from './dom.js';

/** @import { FeedState } from './gateway.js' */
/** @import { Room } from './room.js' */

/** @type {Record<string, [string, string] | undefined>} */
const OUTAGES = {
  lost: ['This page has lost unibus.', 'Nothing arrives or is sent. If the command has ended, start it again and open its new link.'],
  displaced: ['The chat is open in too many tabs.', 'Reload to go on in this one.'],
  unauthorized: ['This browser is not let in.', 'Run unibus chat or unibus dev, and open the link that it prints.'],
  'link-used': ['This link has been used.', 'It works once. If that was not you, end its command now. Start it again for a new link.'],
  bus: ['The connection to the bus is lost.', 'Reconnecting. Messages and files wait until then.'],
};

/** A node does not tell which rooms somebody was in. */
const NO_ROOMS =
  'You are in no room. If you were in one, you have been removed or it was deleted: ask its owner for an invitation. To make a room, run “unibus room create SUBJECT”.';

/** @type {Record<string, string>} */
const MEANINGS = {
  forged: 'The node claims something about it that no owner has signed.',
  forked: 'There are two signed versions of who is in it. Others may see a different room than you do.',
  'rolled back': 'The node has lost or hides changes that you have seen. Somebody who was removed may be back.',
};

/**
 * @param {FeedState} feed
 * @param {boolean} isOnBus
 * @param {string} problem why the rooms could not be listed
 */
export function showConnection(feed, isOnBus, problem) {
  const state = feed === 'open' && !isOnBus ? 'bus' : feed;
  const outage = OUTAGES[state] ?? (problem ? ['Your rooms could not be listed.', problem] : undefined);
  fill(byId('outage'), outage, () => (outage ? [el('strong', '', `⚠ ${outage[0]}`), ' ', outage[1]] : []));
  const word = state === 'open' ? 'Connected' : state === 'connecting' ? 'Connecting…' : 'Not connected';
  byId('connection').className = state === 'open' ? 'up' : 'down';
  fill(byId('connection'), word, () => [word]);
}

/**
 * @param {Room[]} rooms
 * @param {Room | undefined} current
 */
export function showRooms(rooms, current) {
  const entries = rooms.map((room) => ({
    id: room.info.room_id,
    subject: room.info.subject,
    isCurrent: room === current,
    badge: badgeOf(room),
    questions: questionsIn(room),
  }));
  fill(byId('rooms'), entries, () =>
    entries.map(({ id, subject, isCurrent, badge, questions }) => {
      const link = routeLink({ room: id }, el('span', '', subject), badge && el('span', `pill ${badge[0]}`, badge[1]));
      if (questions > 0) link.append(questionsPill(questions));
      if (isCurrent) link.ariaCurrent = 'page';
      return el('li', '', link);
    }),
  );
  const alarmed = current?.alarm ? current : rooms.find((room) => room.alarm);
  const unread = rooms.reduce((sum, room) => sum + room.unread, 0);
  const asked = rooms.reduce((sum, room) => sum + questionsIn(room), 0);
  const news = asked ? counted(asked, 'question') + (unread ? `, ${unread} new` : '') : unread;
  const mark = alarmed ? `⚠ ${alarmed.info.subject} is ${alarmed.alarm?.word} · ` : news ? `(${news}) ` : '';
  document.title = `${mark}${current && current !== alarmed ? `${current.info.subject} · ` : ''}unibus chat`;
  const unseen = asked - (current?.showsJobs ? questionsIn(current) : 0);
  fill(byId('show-rooms'), unseen, () => (unseen ? ['Rooms ', questionsPill(unseen)] : ['Rooms']));
  showAlarm(alarmed, alarmed === current);
}

/** @param {Room} room */
const questionsIn = (room) => (room.isUsable ? room.questions.mine : 0);

/** @param {number} count */
function questionsPill(count) {
  const words = counted(count, 'question');
  return Object.assign(el('span', 'pill asking', count.toLocaleString()), { role: 'img', title: words, ariaLabel: words });
}

/** @param {Room} room */
function badgeOf(room) {
  if (room.alarm) return ['alarm', `⚠ ${room.alarm.word}`];
  if (room.hasLeft) return ['', 'left'];
  if (!room.isAccepted) return room.invitation && ['running', 'invited'];
  return room.unread > 0 && ['unread', `${Math.min(room.unread, 99)} new`];
}

/**
 * @param {Room | undefined} room
 * @param {boolean} isCurrent
 */
function showAlarm(room, isCurrent) {
  const alarm = room?.alarm;
  document.body.classList.toggle('alarmed', Boolean(alarm) && isCurrent);
  fill(byId('alarm'), [room?.info.subject, alarm, isCurrent], () => {
    if (!room || !alarm) return [];
    if (!isCurrent) return [el('strong', '', `⚠ Your room ${room.info.subject} is ${alarm.word}. Open it to see why.`)];
    return [
      el('h2', 'title', `⚠ This room is ${alarm.word}`),
      el('p', 'meaning', MEANINGS[alarm.word], ' This page neither sends nor receives here. Talk to the owners over another channel.'),
      el('p', 'detail', alarm.detail),
    ];
  });
}

/** @param {number} millis */
function span(millis) {
  if (millis >= 2 * 86_400_000) return counted(Math.round(millis / 86_400_000), 'day');
  return millis >= 3_600_000 ? counted(Math.round(millis / 3_600_000), 'hour') : counted(Math.ceil(millis / 60_000), 'minute');
}

/**
 * @param {Room | undefined} room
 * @param {boolean} hasNoRooms
 * @param {boolean} isOnBus
 */
export function showHead(room, hasNoRooms, isOnBus) {
  fill(byId('subject'), room?.info.subject, () => [room?.info.subject ?? 'unibus chat']);
  const verified = room?.isOpen && room.isUsable ? room.info : undefined;
  fill(byId('traits'), [verified, room?.problem], () => [
    verified &&
      (verified.encrypted
        ? el('span', '', el('span', 'wide', 'End-to-end '), 'encrypted')
        : el('strong', 'caution', '⚠ Not encrypted, not signed')),
    verified && (verified.queue ? ' · queue' : verified.history ? ` · keeps ${span(verified.history.max_age_ms)}` : ' · no history'),
    verified && room?.problem && el('span', 'caution', ` · ⚠ ${room.problem}`),
  ]);
  const words = startOf(room, hasNoRooms, isOnBus);
  fill(byId('start'), [room?.info.room_id, words], () => [
    el('p', '', words),
    room && !room.isAccepted && !room.hasLeft && !room.alarm && button('primary', 'Join this room', () => room.accept()),
  ]);
}

/**
 * Returns what stands above the first message.
 * @param {Room | undefined} room
 * @param {boolean} hasNoRooms
 * @param {boolean} isOnBus
 */
function startOf(room, hasNoRooms, isOnBus) {
  if (!room) return hasNoRooms ? NO_ROOMS : '';
  if (room.alarm) return room.messages.length > 0 ? 'These messages were verified before the alarm.' : '';
  if (room.hasLeft) return 'You are no longer in this room.';
  if (!room.isAccepted) {
    if (!room.invitation) return 'The node lists you in this room. It is not verified yet.';
    const { author, members } = room.invitation;
    const name = members.find((member) => member.endpoint === author)?.name ?? 'Somebody';
    return author ? `${name} has invited you, signing with the key ${author}.` : 'You are listed in this room. Nobody has signed that.';
  }
  if (!room.isLoaded && !isOnBus) return 'This room cannot be read while no node answers. It opens by itself when the connection is back.';
  if (!room.isLoaded) return room.problem ? `This room does not open yet: ${room.problem}` : 'Opening…';
  if (room.hasOlder) return 'Loading older messages…';
  return room.info.history ? 'This is the beginning of what you can read here.' : 'You see what is said while this page is open.';
}
