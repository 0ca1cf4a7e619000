/** The way of a message from the outbox to its receipt. */
@NullMarked
package io.unibus.client.internal.send;

import org.jspecify.annotations.NullMarked;
