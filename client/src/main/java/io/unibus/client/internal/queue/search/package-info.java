/** Searches the open and the ended jobs of a queue, and tells how far back they reach. */
@NullMarked
package io.unibus.client.internal.queue.search;

import org.jspecify.annotations.NullMarked;
