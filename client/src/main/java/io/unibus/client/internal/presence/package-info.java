/** The announcements of a room: their protection, what they tell of other instances, and when this client makes its own. */
@NullMarked
package io.unibus.client.internal.presence;

import org.jspecify.annotations.NullMarked;
