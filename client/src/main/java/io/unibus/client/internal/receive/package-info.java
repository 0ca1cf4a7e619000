/** The way of a frame from the bus or a history to the handlers. */
@NullMarked
package io.unibus.client.internal.receive;

import org.jspecify.annotations.NullMarked;
