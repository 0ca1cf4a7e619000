package io.unibus.client.internal.file;

import io.unibus.client.ClientException;
import io.unibus.client.Receipt;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.http.HttpFileStorage;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.WindowBudget;
import io.unibus.protocol.frame.FrameMessage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The room around its files.
 *
 * @param maySeal returns whether the room's key is certain; if not, has the chain fetched
 * @param closeReason returns why the room is no longer used
 */
public record FileContext(
        ClientRuntime runtime,
        WindowBudget windows,
        RoomEpochs epochs,
        EncryptedRoomCodec.FrameSigner signer,
        HttpFileStorage storage,
        BooleanSupplier maySeal,
        Function<FrameMessage, CompletableFuture<Receipt>> publish,
        Supplier<Optional<ClientException>> closeReason) {}
