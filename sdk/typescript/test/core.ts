// The rules that live only in the library, and the successes and errors of each feature.
import './messages.js';
import './calls.js';
import './rooms.js';
import './queues.js';
import './step-errors.js';
import './steps.js';
import './flows.js';
import './questions.js';
import './branches.js';
import './order.js';
import './files.js';
import './json.js';
import './hook.js';
import './lifetime.js';
import './socket.js';
import './testing.js';
import './suites.js';
