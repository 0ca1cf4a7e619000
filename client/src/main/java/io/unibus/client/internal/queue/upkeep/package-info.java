/** The work that a queue does without its program: following the log only while that pays, and what time demands. */
@NullMarked
package io.unibus.client.internal.queue.upkeep;

import org.jspecify.annotations.NullMarked;
