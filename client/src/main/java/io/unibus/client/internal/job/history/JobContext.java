package io.unibus.client.internal.job.history;

import io.unibus.client.Receipt;
import io.unibus.client.internal.call.RoomCalls;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.receive.HistoryFollower;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.KnownChain;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of the room that jobs need.
 *
 * @param follower makes a follower of the room's history
 * @param presence returns the room's calls, which only a worker needs
 * @param onFailure receives a failure that must end the room
 */
public record JobContext(
        Subject subject,
        Supplier<HistoryPolicy> limits,
        KnownChain chain,
        EncryptedRoomCodec.FrameSigner signer,
        ClientRuntime runtime,
        Function<HistoryFollower.Reader, HistoryFollower> follower,
        Function<FrameMessage, CompletableFuture<Receipt>> publisher,
        Supplier<RoomCalls> presence,
        BiConsumer<String, Throwable> onJobFailed,
        Consumer<Throwable> onFailure) {}
