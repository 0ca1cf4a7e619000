package io.unibus.client.internal.room;

import io.unibus.client.ClientListener;
import io.unibus.client.OverflowPolicy;
import io.unibus.client.internal.bus.BusSession;
import io.unibus.client.internal.chain.MemberKeeper;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.http.ControlPlane;
import io.unibus.client.internal.runtime.CheckedRuntime;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.WindowBudget;
import io.unibus.client.internal.send.FrameSender;
import io.unibus.client.internal.send.SentIds;
import io.unibus.client.internal.state.RoomMemory;
import java.util.function.Consumer;

/**
 * The parts of a client that all its rooms share.
 *
 * @param outboxBytes the limit of each lane's unsent messages
 * @param onFatal receives a fault that must end the client
 */
record ClientParts(
        ClientRuntime runtime,
        EncryptedRoomCodec.FrameSigner signer,
        ControlPlane control,
        BusSession session,
        FrameSender sender,
        WindowBudget windows,
        SentIds sentIds,
        RoomMemory memory,
        ClientListener listener,
        MemberKeeper.Parts members,
        long outboxBytes,
        OverflowPolicy overflow,
        Consumer<Throwable> onFatal) {
    CheckedRuntime checkedRuntime() {
        return new CheckedRuntime(runtime, control.clock());
    }
}
