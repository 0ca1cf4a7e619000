// Lists the steps of a job. A value can be large, so it is fetched when its step is opened.

import { pieceOf } from './content.js';
import { contentView } from './content-view.js';
import { byId, el, place } from './dom.js';
import { GatewayError } from './gateway.js';
import { revealed } from './question-text.js';

/** @import { Room } from './room.js' */
/** @import { Content, Job } from './types.js' */

/** The end of the name under which a question is stored. */
const QUESTION_ID = / ↻[0-9a-f]{32}$/;

/** @type {Map<string, HTMLElement>} rows are kept, so that a new step closes no other */
let rows = new Map();

/**
 * @param {Room} room
 * @param {Job | undefined} job
 */
export function showSteps(room, job) {
  rows = new Map(
    job?.steps?.map((name) => {
      const key = [room.info.room_id, job.id, job.submitted_at, name].join();
      return [key, rows.get(key) ?? stepRow(room, job.id, name)];
    }),
  );
  byId('job-steps').hidden = rows.size === 0;
  place(byId('step-list'), [...rows.values()]);
}

/**
 * @param {Room} room
 * @param {string} id
 * @param {string} name
 */
function stepRow(room, id, name) {
  const body = el('div', '', el('p', 'hint', 'Loading…'));
  const label = el('bdi', '', revealed(name.replace(QUESTION_ID, '')));
  const details = el('details', '', el('summary', '', label, QUESTION_ID.test(name) && el('span', 'hint', ' the question')), body);
  details.addEventListener('toggle', async () => {
    if (!details.open) return;
    try {
      body.replaceChildren(valueView(room, (await room.ask('jobs.step', { id, name })).value));
    } catch (thrown) {
      body.replaceChildren(el('p', 'problem', `The value could not be read: ${GatewayError.of(thrown).message}`));
    }
  });
  return el('li', '', details);
}

/**
 * @param {Room} room
 * @param {Content | undefined} value
 */
function valueView(room, value) {
  if (!value) return el('p', 'hint', 'The queue keeps values only while a job is open or failed.');
  if (value.type.startsWith('unibus/')) return el('p', 'hint', 'The worker keeps track of a sleep or a wait here.');
  if (!value.text && !value.data) return el('p', 'hint', 'Empty');
  const piece = pieceOf(value);
  return contentView(room, piece.kind === 'markdown' ? { ...piece, kind: 'code' } : piece);
}
