// The suites that take long or depend on real time.
import './scale.js';
import './workers.js';
import './task-workers.js';
import './idle-runs.js';
import './deployment.js';
import './stops.js';
import './shared-gateway.js';
import './examples.js';
import './guides.js';
