// The input box. It says who will read the text, and keeps a draft for each audience, so that a private one never moves to the room.

import { button, byId, el, fill } from './dom.js';
import { draftFor, keepDraft } from './drafts.js';
import { scrollToEnd } from './timeline.js';

/** @import { Room } from './room.js' */

/** The code of each key that an input method handles. Safari reports the last one after the composition has ended. */
const INPUT_METHOD = 229;

const draft = /** @type {HTMLTextAreaElement} */ (byId('draft'));
const send = /** @type {HTMLButtonElement} */ (byId('send'));
let audience = '';
/** @type {Room | undefined} */
let current;
let isConnected = false;

/** @param {KeyboardEvent} event */
const isComposing = (event) => event.isComposing || event.keyCode === INPUT_METHOD;

/** @param {KeyboardEvent} event */
export const sendsDraft = (event) => event.key === 'Enter' && !event.shiftKey && !isComposing(event);

/** @param {Room} room */
function readersOf(room) {
  const { target, members, info } = room;
  if (target && !target.service.takes_jobs) return ['Private: only ', el('bdi', 'name', room.nameOf(target.endpoint)), ' reads this'];
  const all = members.length > 1 ? `All ${members.length} members of ` : 'All members of ';
  return [all, el('span', 'name', info.subject), info.encrypted ? ' can read this' : ' and the nodes can read this'];
}

/**
 * @param {Room | undefined} room
 * @param {boolean} isFeedOpen
 */
export function showComposer(room, isFeedOpen) {
  current = room;
  isConnected = isFeedOpen;
  const target = room?.target;
  audience = room?.audience ?? '';
  if (draft.value !== draftFor(audience)) draft.value = draftFor(audience);
  byId('composer').hidden = byId('skip').hidden = !room?.isUsable || room.showsJobs;
  byId('composer').className = !target ? '' : target.service.takes_jobs ? 'aimed' : 'aimed private';
  send.disabled = !isFeedOpen || !(target || room?.isLoaded);
  send.textContent = !target ? 'Send' : target.service.takes_jobs ? 'Submit' : 'Call';
  draft.placeholder = draft.ariaLabel = target ? `Input for ${target.service.name}` : `Message ${room?.info.subject}`;
  if (!room) return;
  fill(byId('readers'), [audience, room.info, room.members], () => [
    ...readersOf(room),
    target && el('span', '', target.service.takes_jobs ? ' job for ' : ' call to ', el('code', 'name', target.service.name)),
  ]);
  fill(byId('leave'), Boolean(target), () => [target && button('link', 'Back to the room', leaveService)]);
}

function leaveService() {
  current?.aim(undefined);
  showComposer(current, isConnected);
  draft.focus();
}

byId('skip').addEventListener('click', () => draft.focus());
byId('composer').addEventListener('submit', (event) => {
  event.preventDefault();
  if (!current || send.disabled || !(current.target || draft.value.trim())) return;
  if (current.target) current.call(current.target, draft.value);
  else current.send(draft.value);
  draft.value = '';
  keepDraft(audience, '');
  draft.focus();
  scrollToEnd();
});
draft.addEventListener('input', () => keepDraft(audience, draft.value));
draft.addEventListener('keydown', (event) => {
  if (isComposing(event)) return;
  if (event.key === 'Escape' && !draft.value) leaveService(); // or the rest of a private sentence would go to the room
  if (!sendsDraft(event)) return;
  event.preventDefault();
  if (draft.value.trim()) draft.form?.requestSubmit(); // only the button calls without input
});
