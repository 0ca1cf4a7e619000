package io.unibus.gateway.port.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.call.OutgoingCall;
import io.unibus.protocol.frame.MessageType;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the body of a request once an instance has taken it. Until then it holds a short body, so that the reading thread is free to
 * notice a client that gives up. One thread adds to the body, and another starts and ends the upload.
 */
final class RequestUpload {
    private static final int MAX_HELD_BYTES = 64 << 10;

    /** Completes after the held bytes have been sent; empty if no instance has taken the request. */
    private final CompletableFuture<Optional<OutgoingCall>> destination = new CompletableFuture<>();

    @GuardedBy("this")
    private @Nullable ByteArrayOutputStream held = new ByteArrayOutputStream();

    /** Adds bytes, and waits while they can be neither held nor sent. */
    void add(byte[] piece) {
        if (!hold(piece)) {
            destination.join().ifPresent(call -> unlessOver(() -> call.send(MessageType.BYTES, piece)));
        }
    }

    void finish() {
        var unused = destination.thenAccept(taken -> taken.ifPresent(call -> unlessOver(call::finish)));
    }

    void start(OutgoingCall call) {
        byte[] first = release();
        if (first.length > 0) {
            unlessOver(() -> call.send(MessageType.BYTES, first));
        }
        destination.complete(Optional.of(call));
    }

    /** Discards the body, unless the upload has started. */
    void end() {
        destination.complete(Optional.empty());
    }

    private synchronized boolean hold(byte[] piece) {
        if (held == null || held.size() + piece.length > MAX_HELD_BYTES) {
            return false;
        }
        held.writeBytes(piece);
        return true;
    }

    private synchronized byte[] release() {
        byte[] bytes = Objects.requireNonNull(held).toByteArray();
        held = null;
        return bytes;
    }

    private static void unlessOver(Runnable sending) {
        try {
            sending.run();
        } catch (ClientException ignored) {
            // A server may respond without reading the body. The thread that reads the reply learns how the call has
            // ended.
        }
    }
}
