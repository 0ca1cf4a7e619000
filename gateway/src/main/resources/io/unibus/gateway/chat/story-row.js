// Shows one event of a job's timeline.

import { pieceOf } from './content.js';
import { contentView } from './content-view.js';
import { el, moment, routeLink, sizeOf } from './dom.js';
import { exactLabel, revealed } from './exact-text.js';
import { GatewayError } from './gateway.js';
import { asTyped, mixesDirections, wordingOf } from './question-text.js';

/** @import { Child } from './dom.js' */
/** @import { Room } from './room.js' */
/** @import { Content, StoryEvent, StoryValue } from './types.js' */

const PREVIEW_CHARACTERS = 120;

/** @type {Record<string, string>} the outcomes that need no remark are left out */
const REMARKS = {
  open: 'open',
  failed: 'failed',
  cancelling: 'cancelling',
  cancelled: 'cancelled',
  'timed-out': 'timed out',
  withdrawn: 'withdrawn',
  replaced: 'replaced',
  unanswered: 'not answered',
  ignored: 'did not count',
  pending: 'not read yet',
  unknown: 'outcome unknown',
};

/**
 * @param {Room} room
 * @param {string} job
 * @param {StoryEvent} event
 */
export function eventRow(room, job, event) {
  const { kind, at, value } = event;
  const outcome = event.cancelling ? 'cancelling' : (event.outcome ?? '');
  const remark = kind !== 'ended' && REMARKS[outcome];
  const line = [
    el('span', 'what', ...titleOf(room, event), ' ', remark && el('span', `pill ${outcome}`, remark)),
    el('bdi', 'preview', previewOf(event)),
    el('span', 'when', at && moment(at)),
    Object.assign(el('span', 'gap hint'), { title: 'The time since the event before' }),
    el('span', at ? 'track' : ''),
  ];
  const opens = value && ['step', 'signal', 'child'].includes(kind); // the content and the result have their own sections
  const head = opens ? disclosure(line, () => valueView(room, job, event, value)) : el('div', 'line', ...line);
  const row = el('li', '', head, ...quotesOf(event));
  Object.assign(row.dataset, { kind, outcome });
  return row;
}

/**
 * @param {Room} room
 * @param {StoryEvent} event
 * @returns {Child[]}
 */
function titleOf(room, event) {
  const name = el('bdi', '', el('code', '', revealed(event.name ?? '')));
  const who = authorOf(room, event);
  switch (event.kind) {
    case 'submitted':
      return [who, ' submitted the job'];
    case 'sleep':
      return ['Sleep ', name, ...(event.until ? [' until ', moment(event.until)] : [])];
    case 'question':
      return ['Question ', name];
    case 'answer':
      // Any member can send one, so only the answer that counts is drawn in full.
      if (event.outcome !== 'accepted') return [who, ' sent an answer to ', name];
      return [who, ' answered ', event.text && el('strong', 'choice', exactLabel(event.text)), ' to ', name];
    case 'ask-again':
      return [who, ' requested that ', name, ' be asked again'];
    case 'signal':
      return [who, ' sent the signal ', name];
    case 'timed-out':
      return ['The wait for ', name, ' timed out'];
    case 'withdrawn':
      return ['The question ', name, ' was withdrawn'];
    case 'child':
      return ['Child ', event.child ? routeLink({ room: room.info.room_id, job: event.child }, name) : name];
    case 'error':
      return [`Attempt ${event.attempt} failed`];
    case 'cancel':
      return event.by ? [who, ' cancelled the job'] : ['The job was cancelled'];
    case 'undo':
      return ['Undo of ', name];
    case 'ended':
      if (event.outcome === 'cancelled') return [el('span', 'name', 'Cancelled'), ...(event.by ? [' by ', who] : [])];
      return [el('span', 'name', event.outcome === 'done' ? 'Done' : 'Failed')];
    default:
      return [name];
  }
}

/**
 * @param {Room} room
 * @param {StoryEvent} event
 */
function authorOf(room, { by, by_name }) {
  return by ? Object.assign(el('bdi', 'name', revealed(by_name ?? room.nameOf(by))), { title: by }) : 'A member';
}

/** @param {StoryEvent} event */
function previewOf({ kind, outcome, missing, code, text, value }) {
  if (kind === 'answer' && outcome !== 'accepted' && text) return revealed(text.slice(0, PREVIEW_CHARACTERS));
  if (code === 'cancelled' && outcome === code) return undefined;
  if (code) return revealed((text ? `${code}: ${text}` : code).slice(0, PREVIEW_CHARACTERS));
  if (!value?.size) return missing && 'no longer stored';
  const piece = pieceOf(value);
  return 'text' in piece ? revealed(piece.text.slice(0, PREVIEW_CHARACTERS)) : sizeOf(value.size);
}

/**
 * Returns what a person has read or written. An open question has its card instead.
 * @param {StoryEvent} event
 */
function quotesOf({ kind, outcome, text, choices = [], comment }) {
  const words = kind === 'question' && outcome !== 'open' ? text : outcome === 'accepted' && comment;
  if (!words) return [];
  const offered = choices.flatMap((choice) => [' ', el('span', 'choice', exactLabel(choice))]);
  const typed = mixesDirections(words) && el('details', '', el('summary', 'hint', 'As typed'), asTyped(words));
  return [el('blockquote', 'wording', wordingOf(words), typed), choices.length > 0 && el('p', 'hint offered', 'Choices', ...offered)];
}

/**
 * @param {Child[]} line
 * @param {() => Promise<Node[]>} load runs each time that the line is opened
 */
function disclosure(line, load) {
  const body = el('div', 'value', el('p', 'hint', 'Loading…'));
  const details = el('details', '', el('summary', 'line', ...line), body);
  details.addEventListener('toggle', async () => {
    if (!details.open) return;
    try {
      body.replaceChildren(...(await load()));
    } catch (thrown) {
      body.replaceChildren(el('p', 'problem', `The value could not be read: ${GatewayError.of(thrown).message}`));
    }
  });
  return details;
}

/**
 * @param {Room} room
 * @param {string} id
 * @param {StoryEvent} event
 * @param {StoryValue} value
 */
async function valueView(room, id, event, value) {
  /** @type {Content | undefined} */
  let whole = value.truncated ? undefined : value;
  if (!whole && event.step && !event.outcome) whole = (await room.ask('jobs.step', { id, name: event.step })).value;
  const cut = !whole && '. This is only its beginning.';
  const about = el('p', 'hint', sizeOf(value.size), ', stored by ', authorOf(room, event), cut);
  const piece = pieceOf(whole ?? value);
  if (value.size === 0 || (!whole && piece.kind === 'bytes')) return [about];
  return [contentView(room, 'text' in piece ? { ...piece, kind: 'code' } : piece), about];
}
