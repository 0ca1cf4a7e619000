/** The one place in which the store and the node make threads. */
@NullMarked
package io.unibus.store.thread;

import org.jspecify.annotations.NullMarked;
