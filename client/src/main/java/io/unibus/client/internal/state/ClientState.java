package io.unibus.client.internal.state;

/**
 * Everything that a client remembers.
 *
 * @param release frees it when the client has ended
 */
public record ClientState(ChainPins pins, RoomMemory memory, Runnable release) {}
