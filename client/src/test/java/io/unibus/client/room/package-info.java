/** Tests of rooms, their chains, their members and their histories. */
@NullMarked
package io.unibus.client.room;

import org.jspecify.annotations.NullMarked;
