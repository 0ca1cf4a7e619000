/** The verified chains of rooms, and the keys of their epochs. */
@NullMarked
package io.unibus.client.internal.chain;

import org.jspecify.annotations.NullMarked;
