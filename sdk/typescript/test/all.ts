// One process runs all suites, so that they share one node.
import './messages.js';
import './calls.js';
import './rooms.js';
import './queues.js';
import './steps.js';
import './flows.js';
import './files.js';
import './json.js';
import './workers.js';
import './hook.js';
import './lifetime.js';
import './deployment.js';
import './examples.js';
import './guides.js';
import './testing.js';
