/** The connection to the bus, and the subscriptions on it. */
@NullMarked
package io.unibus.client.internal.bus;

import org.jspecify.annotations.NullMarked;
