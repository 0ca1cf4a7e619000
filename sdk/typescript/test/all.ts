// One process runs all suites, so that they share one node.
import './core.js';
import './extended.js';
