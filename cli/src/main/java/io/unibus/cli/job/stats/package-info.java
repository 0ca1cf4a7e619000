/** The reports on the state of a queue, and on jobs that do not start. */
@NullMarked
package io.unibus.cli.job.stats;

import org.jspecify.annotations.NullMarked;
