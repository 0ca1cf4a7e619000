/** Turns messages into frames, and decides about frames that arrive. */
@NullMarked
package io.unibus.client.internal.codec;

import org.jspecify.annotations.NullMarked;
