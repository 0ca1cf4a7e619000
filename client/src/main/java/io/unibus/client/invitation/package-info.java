/** Invitation strings: one string lets a new peer onto the bus and into a room. */
@NullMarked
package io.unibus.client.invitation;

import org.jspecify.annotations.NullMarked;
