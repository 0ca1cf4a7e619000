/**
 * The memory of a client, in its state directory or in the heap.
 *
 * <p>It holds verified links, joined rooms, marks against replays and saved positions.
 */
@NullMarked
package io.unibus.client.internal.state;

import org.jspecify.annotations.NullMarked;
