/** Reading a history at the pace of another thread or process. It begins at {@link io.unibus.client.BusRoom#subscribeManually}. */
@NullMarked
package io.unibus.client.reading;

import org.jspecify.annotations.NullMarked;
