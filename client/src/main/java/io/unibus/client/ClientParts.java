package io.unibus.client;

import java.util.function.Consumer;

/**
 * The parts of a client that all its rooms share.
 *
 * @param outboxBytes the limit of each lane's unsent messages
 * @param onFatal receives a fault that must end the client
 */
record ClientParts(
        ClientRuntime runtime,
        ControlPlane control,
        BusSession session,
        FrameSender sender,
        SentIds sentIds,
        RoomMemory memory,
        ClientListener listener,
        long outboxBytes,
        OverflowPolicy overflow,
        Consumer<Throwable> onFatal) {}
