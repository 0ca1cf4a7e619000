// Pauses a service, shows those that are paused, and resumes them.

import { openDialog } from './dialogs.js';
import { actionButton, byId, el, fill, moment, problemLine } from './dom.js';

/** @import { Queue } from './queue.js' */
/** @import { Room } from './room.js' */

/** @type {(verb: string, service: string) => string} */
const refusal = (verb, service) => `You may not ${verb} ${service}. An owner grants the right manage:${service} with unibus room allow.`;

/** @type {Queue | undefined} */
let shown;

/** @param {Room} room */
export function showPauses(room) {
  const { queue } = room;
  shown = queue;
  byId('pause').hidden = !queue.place || activeServices(queue).length === 0;
  const paused = (queue.stats.value?.services ?? []).flatMap(({ service, pause }) =>
    pause ? { service, since: pause.since, name: room.nameOf(pause.member), mayResume: queue.manages(service) } : [],
  );
  fill(byId('paused'), [room.info.room_id, paused, Boolean(queue.place)], () =>
    paused.map(({ service, since, name, mayResume }) => {
      const problem = problemLine();
      const words = el(
        'p',
        '',
        el('bdi', '', name),
        ' paused ',
        el('code', 'name', service),
        ' at ',
        moment(since),
        '. None of its jobs start.',
      );
      const resume = mayResume && actionButton('', 'Resume', () => queue.setPaused(service, false), problem, `Resume ${service}`);
      const why = !mayResume && queue.place && el('p', 'hint', refusal('resume', service));
      return el('div', 'banner bar', el('div', '', words, why, problem), resume);
    }),
  );
}

/** @param {Queue} queue */
const activeServices = ({ stats }) => (stats.value?.services ?? []).filter(({ pause }) => !pause).map(({ service }) => service);

/** @param {Queue} queue */
function askToPause(queue) {
  const options = activeServices(queue).map((name) => new Option(name, name, false, name === queue.filter.service));
  const service = Object.assign(el('select', '', new Option('Choose one', ''), ...options), { required: true });
  const why = problemLine();
  const submit = el('button', 'danger', 'Pause the service');
  const check = () => {
    submit.disabled = service.value !== '' && !queue.manages(service.value);
    why.textContent = submit.disabled ? refusal('pause', service.value) : '';
  };
  service.addEventListener('change', check);
  check();
  const content = [
    el('p', 'name', `In ${queue.place}.`),
    el('label', '', 'Service', service),
    el('p', '', 'No worker starts its jobs or their undos until somebody resumes it. Running jobs finish, and submissions go on.'),
    why,
  ];
  openDialog('Pause a service', content, submit, async () => {
    await queue.setPaused(service.value, true);
    submit.closest('dialog')?.close();
  });
}

byId('pause').addEventListener('click', () => shown && askToPause(shown));
