// The console: it asks its node, and shows the answers. It changes nothing.
/** @import { Activity } from './activity.js' */
/** @import { Status } from './status.js' */
/** @import { Verdict } from './verdict.js' */
import { activityCard } from './activity.js';
import { byId, show } from './dom.js';
import { factsCard } from './facts.js';
import { moment } from './format.js';
import { Lists } from './lists.js';
import { nodesCard } from './nodes.js';
import { heading } from './parts.js';
import { poll } from './requests.js';
import { storageCard } from './storage.js';
import { verdictCard, verdictOf, verdictOfFailure } from './verdict.js';

/** @type {{name: string, at: number} | undefined} the last answer of a node */
let last;

/** @type {(verdict: Verdict, live: boolean) => void} */
function showVerdict(verdict, live) {
  show(byId('verdict'), verdictCard(verdict));
  show(byId('source'), last && `${live ? 'Live from' : 'Last answer from'} ${last.name}, ${moment(last.at)}`);
  byId('details').classList.toggle('stale', !live);
  document.title = [verdict.title, live && last?.name, 'unibus'].filter(Boolean).join(' · ');
}

poll({
  seconds: 3,
  path: () => 'status',
  answered: (/** @type {Status} */ status) => {
    last = { name: status.node.name, at: Date.now() };
    showVerdict(verdictOf(status), true);
    show(byId('nodes'), ...nodesCard(status));
    show(byId('storage'), ...storageCard(status));
    show(byId('facts'), ...factsCard(status));
    byId('details').hidden = false;
  },
  failed: (failure) => showVerdict(verdictOfFailure(failure, last), false),
});

poll({
  seconds: 5,
  path: () => 'console/activity',
  answered: (/** @type {Activity} */ activity) => show(byId('activity'), ...activityCard(activity)),
  failed: ({ detail }) => show(byId('activity'), heading('Activity', detail), byId('activity').querySelector('.charts')?.cloneNode(true)),
});

new Lists().start();
