package io.unibus.client.internal.call;

import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.bus.BusSession;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.receive.LaneReports;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.WindowBudget;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The parts of the room that calls need.
 *
 * @param permit returns the link on which the room is granted, unless its members are in doubt; {@code RoomCalls.wake} follows when
 *     that changes
 * @param fetchChain has the chain fetched
 * @param onFailure receives a failure that must end the room
 */
public record CallContext(
        RoomEpochs epochs,
        EncryptedRoomCodec.FrameSigner signer,
        ClientRuntime runtime,
        BusSession session,
        WindowBudget windows,
        LaneReports reports,
        Supplier<Optional<BusLink>> permit,
        Runnable fetchChain,
        Consumer<Throwable> onFailure) {}
