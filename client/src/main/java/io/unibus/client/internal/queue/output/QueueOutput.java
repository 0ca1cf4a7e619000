package io.unibus.client.internal.queue.output;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.job.LiveOutput;
import io.unibus.protocol.frame.MessageType;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** The live output of a queue. Thread-safe; closed with its queue. */
public final class QueueOutput implements LedgerObserver {
    public QueueOutput(QueueLog log) {}

    public BiConsumer<MessageType, byte[]> emitterOf(BinaryId job, long token, CompletableFuture<?> end) {
        return (type, bytes) -> {};
    }

    public LiveOutput follow(LedgerJob job) {
        throw QueueLimits.needsQueue("live output");
    }

    public boolean isFollowing() {
        return false;
    }

    public boolean isIdle() {
        return true;
    }

    public void close() {}
}
