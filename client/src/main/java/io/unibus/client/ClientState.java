package io.unibus.client;

/**
 * Everything that a client remembers.
 *
 * @param release frees it when the client has ended
 */
record ClientState(ChainPins pins, RoomMemory memory, Runnable release) {}
