// The dialogs that submit a job, invite, remove and ask for confirmation.

import { button, byId, el, problemLine, route } from './dom.js';
import { GatewayError } from './gateway.js';

/** @import { Child } from './dom.js' */
/** @import { Room } from './room.js' */

const dialog = /** @type {HTMLDialogElement} */ (byId('dialog'));
dialog.addEventListener('close', () => dialog.open || dialog.replaceChildren()); // an invitation string is a secret

/**
 * Opens the dialog. It stays, with the reason, if its action fails.
 * @param {string} title
 * @param {Child[]} content
 * @param {HTMLButtonElement} submit
 * @param {() => Promise<void>} action
 */
function open(title, content, submit, action) {
  const heading = el('h2', '', title);
  heading.id = 'dialog-title';
  const problem = problemLine();
  const close = button('', 'Close', () => dialog.close());
  const form = el('form', '', heading, ...content, problem, el('div', 'actions', close, submit));
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    submit.disabled = true;
    problem.textContent = '';
    try {
      await action();
    } catch (thrown) {
      problem.textContent = GatewayError.of(thrown).message;
    }
    submit.disabled = false;
  });
  dialog.replaceChildren(form);
  if (!dialog.open) dialog.showModal();
  (form.querySelector('input, textarea') ? /** @type {HTMLElement} */ (form.querySelector('input, textarea')) : close).focus();
}

export { open as openDialog };

/**
 * Asks before an action that cannot be undone.
 * @param {string} title
 * @param {string | Child[]} effect
 * @param {string} verb
 * @param {() => Promise<void>} action
 */
export function confirmAction(title, effect, verb, action) {
  const submit = el('button', 'danger', verb);
  open(title, typeof effect === 'string' ? [el('p', '', effect)] : effect, submit, async () => {
    await action();
    if (submit.isConnected) dialog.close();
  });
}

/**
 * Submits a job to a queue, and opens its page.
 * @param {Room} room
 * @param {string} [chosen] a service
 */
export function newJob(room, chosen = room.queue.filter.service) {
  const offers = [...room.present.values()].flatMap(({ services }) => services.filter((offer) => offer.takes_jobs));
  const names = [...new Set(offers.map(({ name }) => name))].sort();
  const service = Object.assign(el('input', ''), { required: true, autocomplete: 'off', spellcheck: false });
  service.value = chosen || (names.length === 1 ? names.join() : '');
  const suggestions = Object.assign(el('datalist', '', ...names.map((name) => new Option(name))), { id: 'service-names' });
  service.setAttribute('list', suggestions.id);
  const text = Object.assign(el('textarea', 'source'), { rows: 4, spellcheck: false });
  const json = Object.assign(el('input', ''), { type: 'checkbox' });
  const content = [
    el('label', '', 'Service', service),
    suggestions,
    el('p', 'hint', names.length > 0 ? `Workers take ${names.join(', ')}.` : 'No worker has been seen yet. The job waits for one.'),
    el('label', '', 'Content', text),
    el('label', '', json, 'Send as JSON'),
  ];
  open(`New job in ${room.info.subject}`, content, el('button', 'primary', 'Submit job'), async () => {
    if (json.checked) JSON.parse(text.value); // its error names the mistake
    const type = json.checked ? 'application/json' : 'text/plain';
    const { id } = await room.ask('jobs.submit', { service: service.value.trim(), text: text.value, type }).catch((thrown) => {
      const error = GatewayError.of(thrown);
      if (error.isUnsent) throw new Error(`The job was not sent: ${error.message}`);
      throw error.isUncertain ? new Error(`The job may be stored, so look at the list first: ${error.message}`) : error;
    });
    room.queue.outdate();
    if (!text.isConnected) return;
    dialog.close();
    location.hash = route({ room: room.info.room_id, job: id });
  });
  if (service.value) text.focus();
}

/** @param {string} name */
function onlyForUsers(name) {
  const reason = `It is only for those who are users of the bus already, since you are no admin or a user is called ${name}.`;
  return el('p', 'banner', `${reason} A newcomer first needs an admin’s invitation, under a name that is free.`);
}

/** @param {Room} room */
function pastOfGuest({ info }) {
  if (info.queue) return 'They can read the past: all jobs, results and messages that this queue still stores.';
  const past = info.history ? 'the messages and files' : 'the stored files';
  return `They can read the past: ${past} since the last change of the key. To hide those, first run “unibus room rekey ${info.subject}”.`;
}

/** @param {Room} room */
export function invite(room) {
  const name = el('input', '');
  name.required = true;
  name.autocomplete = 'off';
  const content = [
    el('label', '', 'Their name in this room', name),
    el('p', 'hint', 'You sign this name, and everybody here sees it.'),
    el('p', '', pastOfGuest(room)),
  ];
  open(`Invite to ${room.info.subject}`, content, el('button', 'primary', 'Create invitation'), async () => {
    /** @type {{ string: string, expires_at: string, adds_user: boolean }} */
    const made = await room.ask('members.invite', { name: name.value.trim() });
    const command = el('textarea', 'secret', `unibus join ${made.string}`);
    command.readOnly = true;
    command.rows = 6;
    command.ariaLabel = 'The command to join';
    const until = new Date(made.expires_at).toLocaleString();
    const advice = `Pass it on in private. It works once, until ${until}. Keep the command of this page running: it lets them in.`;
    const copy = el('button', 'primary', 'Copy');
    open(
      `Invitation for ${name.value}`,
      [!made.adds_user && onlyForUsers(name.value.trim()), command, el('p', 'hint', advice)],
      copy,
      async () => {
        await navigator.clipboard.writeText(command.value);
        copy.textContent = 'Copied';
      },
    );
    command.select();
  });
}

/**
 * @param {Room} room
 * @param {string} endpoint
 */
export function confirmRemoval(room, endpoint) {
  const effect = room.info.encrypted
    ? 'The room gets a new key, so they cannot read what is said from now on. Open invitations to this room become void.'
    : 'They are no longer a member of this room.';
  const outcome = el('p', '', effect);
  const remove = el('button', 'danger', 'Remove');
  open(`Remove ${room.nameOf(endpoint)}?`, [el('code', 'hint', endpoint), outcome], remove, async () => {
    /** @type {{ unconfirmed: string[] }} */
    const { unconfirmed } = await room.ask('members.remove', { endpoint });
    room.refreshMembers();
    if (unconfirmed.length > 0) {
      remove.hidden = true;
      outcome.textContent = `Removed. These have not confirmed the new key yet, and may still use the old one: ${unconfirmed.map((key) => room.nameOf(key)).join(', ')}.`;
    } else if (remove.isConnected) {
      dialog.close();
    }
  });
}
