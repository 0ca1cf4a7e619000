// Chooses what the middle of the page shows: a conversation, the jobs of a queue, or one job.

import { newJob } from './dialogs.js';
import { button, byId, fill, routeLink } from './dom.js';
import { showJob } from './job-view.js';
import { showQuestions } from './question-list.js';
import { showQueue } from './queue-view.js';
import { showTimeline } from './timeline.js';

/** @import { Room } from './room.js' */

/** @type {string | null} */
let shownJob = null;

/**
 * @param {Room | undefined} room
 * @param {string | null} jobId
 * @param {string} me
 */
export function showStage(room, jobId, me) {
  const showsJobs = Boolean(room?.showsJobs);
  byId('scroller').hidden = showsJobs;
  byId('queue').hidden = !showsJobs || Boolean(jobId);
  byId('job').hidden = !showsJobs || !jobId;
  showTabs(room?.isUsable && room.info.queue ? room : undefined);
  showTimeline(showsJobs ? undefined : room, me);
  showQuestions(showsJobs ? room : undefined, jobId);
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
  fill(byId('tabs'), [room, queue.showsJobs], () => {
    const jobs = routeLink({ room }, 'Jobs');
    const talk = routeLink({ room, view: 'talk' }, 'Conversation');
    (queue.showsJobs ? jobs : talk).ariaCurrent = 'page';
    const submit = button('primary', 'New job', () => newJob(queue));
    submit.id = 'job-new';
    return [jobs, talk, submit];
  });
}
