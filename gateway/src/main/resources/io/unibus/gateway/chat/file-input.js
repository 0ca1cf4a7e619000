// Takes files by drop, paste and button, and shows their uploads.

import { safeName } from './attachment.js';
import { button, byId, el, fill, place, problemLine, rowOf, sizeOf } from './dom.js';
import { scrollToEnd } from './timeline.js';

/** @import { Upload } from './files.js' */
/** @import { Room } from './room.js' */

const STAGES = { waiting: 'Waiting', reading: 'Reading', storing: 'Encrypting and storing' };

const chooser = /** @type {HTMLInputElement} */ (byId('chooser'));
const veil = byId('drop');
/** @type {Room | undefined} */
let current;
/** The reason for which the last files were not taken. */
let refused = '';

/** Returns why no file can be sent now, if so. */
function obstacle() {
  if (!current?.isUsable || !current.isLoaded || byId('composer').hidden) return 'Open the conversation of a room to send a file.';
  if (!current.info.encrypted) return 'Only an encrypted room can store files.';
  return current.target ? 'All members can read a file. Go back to the room to send one.' : '';
}

/** @param {FileList | null | undefined} files */
function take(files) {
  refused = obstacle();
  if (!refused) for (const file of Array.from(files ?? [])) current?.files.send(file);
  showUploads(current);
  scrollToEnd();
}

/** @param {Upload} upload */
function uploadRow(upload) {
  const { file, stage, percent, problem } = upload;
  const name = safeName(file.name);
  const row = rowOf(upload, () => el('li', ''));
  const verb = problem ? 'Dismiss' : 'Cancel';
  fill(row, [stage, problem], () => [
    el('bdi', 'name', name),
    problem ? problemLine(`The upload has failed: ${problem}`) : el('span', 'hint', `${STAGES[stage]} · ${sizeOf(file.size)}`),
    !problem && Object.assign(el('progress', ''), { max: 100, ariaLabel: `Upload of ${name}` }),
    button('quiet', verb, () => upload.stop.abort(), `${verb} the upload of ${name}`),
  ]);
  row.querySelector('progress')?.setAttribute('value', String(percent));
  return row;
}

/** @param {Room | undefined} room */
export function showUploads(room) {
  current = room;
  if (refused !== obstacle()) refused = '';
  byId('attach').hidden = Boolean(obstacle());
  fill(byId('refusal'), refused, () => [refused && `The file was not sent. ${refused}`]);
  place(byId('uploads'), [...(room?.files.uploads ?? [])].map(uploadRow));
}

byId('attach').addEventListener('click', () => chooser.click());
chooser.addEventListener('change', () => {
  take(chooser.files);
  chooser.value = '';
});
document.addEventListener('paste', (event) => {
  const data = event.clipboardData;
  const isRichText = data?.types.includes('text/html') && data.types.includes('text/plain'); // office programs add a picture of it
  if (!data?.files.length || isRichText || document.querySelector('dialog[open]')) return;
  event.preventDefault();
  take(data.files);
});
document.addEventListener('dragover', (event) => {
  if (!event.dataTransfer?.types.includes('Files')) return;
  event.preventDefault();
  const words = obstacle() || `Drop to send to all members of ${current?.info.subject}`;
  fill(veil, words, () => [words]);
  veil.hidden = false;
});
document.addEventListener('dragleave', () => {
  veil.hidden = true;
});
document.addEventListener('drop', (event) => {
  veil.hidden = true;
  if (!event.dataTransfer?.types.includes('Files')) return;
  event.preventDefault();
  take(event.dataTransfer.files);
});
