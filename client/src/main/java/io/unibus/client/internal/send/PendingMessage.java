package io.unibus.client.internal.send;

import io.unibus.client.Receipt;
import io.unibus.protocol.frame.FrameMessage;
import java.util.concurrent.CompletableFuture;

/** A published message without a receipt yet. */
public record PendingMessage(FrameMessage message, CompletableFuture<Receipt> receipt) {
    public static PendingMessage of(FrameMessage message) {
        return new PendingMessage(message, new CompletableFuture<>());
    }

    public int length() {
        return message.length();
    }
}
