/** The rooms of a client with their lanes, and the engine that connects all parts. */
@NullMarked
package io.unibus.client.internal.room;

import org.jspecify.annotations.NullMarked;
