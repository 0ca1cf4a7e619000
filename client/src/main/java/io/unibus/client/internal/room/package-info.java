/**
 * The rooms of a client with their lanes, and the engine that connects all parts.
 *
 * <p>{@code RoomDirectory}, {@code RoomTable} and {@code RoomPatrol} decide which rooms a client opens;
 * {@code ClientEngine} starts and ends it. An open room follows only its members, and subscribes on the bus once the program uses it.
 */
@NullMarked
package io.unibus.client.internal.room;

import org.jspecify.annotations.NullMarked;
