/** The parts of jobs that queues and rooms with history share. */
@NullMarked
package io.unibus.client.internal.job;

import org.jspecify.annotations.NullMarked;
