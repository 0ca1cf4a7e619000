/** The questions of jobs as they are stored in steps and signals, and the reading of both by any member. */
@NullMarked
package io.unibus.client.internal.queue.question;

import org.jspecify.annotations.NullMarked;
