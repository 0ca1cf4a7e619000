// Chooses what the middle of the page shows: messages, the jobs or agents of a queue, or one job.

import { showAgents } from './agent-view.js';
import { newJob } from './dialogs.js';
import { button, byId, fill, routeLink } from './dom.js';
import { showJob } from './job-view.js';
import { showQuestions } from './question-list.js';
import { showQueue } from './queue-view.js';
import { showTimeline } from './timeline.js';

/** @import { Room } from './room.js' */

/** @type {string | null} */
let shownJob = null;

/** @param {Room | undefined} room */
const viewOf = (room) => (!room?.showsJobs ? 'talk' : room.agents.isShown ? 'agents' : 'jobs');

/**
 * @param {Room | undefined} room
 * @param {string | null} jobId
 * @param {string} me
 */
export function showStage(room, jobId, me) {
  const view = viewOf(room);
  const showsJobs = view === 'jobs';
  byId('scroller').hidden = view !== 'talk';
  byId('queue').hidden = !showsJobs || Boolean(jobId);
  byId('job').hidden = !showsJobs || !jobId;
  showTabs(room?.isUsable && room.info.queue ? room : undefined);
  showTimeline(view === 'talk' ? room : undefined, me);
  showAgents(view === 'agents' ? room : undefined, me);
  if (!room?.agents.conversation) showQuestions(showsJobs ? room : undefined, jobId);
  if (!room || !showsJobs) return;
  if (jobId) showJob(room, jobId, me);
  else showQueue(room, me);
  if (jobId !== shownJob) {
    const origin = [...byId('queue').querySelectorAll('a')].find((link) => link.hash.endsWith(`=${shownJob}`));
    (jobId ? byId('job-title') : origin)?.focus();
  }
  shownJob = jobId;
}

/** @param {Room | undefined} queue */
function showTabs(queue) {
  byId('tabs').hidden = !queue;
  if (!queue) return;
  const room = queue.info.room_id;
  fill(byId('tabs'), [room, viewOf(queue)], () => {
    const tabs = {
      jobs: routeLink({ room }, 'Jobs'),
      agents: routeLink({ room, view: 'agents' }, 'Agents'),
      talk: routeLink({ room, view: 'talk' }, 'Messages'),
    };
    tabs[viewOf(queue)].ariaCurrent = 'page';
    const submit = button('primary', 'New job', () => newJob(queue));
    submit.id = 'job-new';
    return [...Object.values(tabs), submit];
  });
}
