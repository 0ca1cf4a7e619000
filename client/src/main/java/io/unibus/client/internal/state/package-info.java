/** The memory of a client, in its state directory or in the heap. */
@NullMarked
package io.unibus.client.internal.state;

import org.jspecify.annotations.NullMarked;
