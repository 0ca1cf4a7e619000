package io.unibus.client.internal.job.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.Receipt;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.receive.HistoryFollower;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.message.JobRecord;
import io.unibus.protocol.message.JobRecordCodec;
import java.security.SecureRandom;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Writes records to the history, and reads the contents and results of jobs from it. It keeps only the latest ones in memory, so
 * that a history may be larger than the heap. Thread-safe.
 */
final class RecordStore {
    private static final int MOST_KEPT_BYTES = 8 << 20;
    private static final int RECORD_OVERHEAD = 256;
    private static final int TICKET_BITS = 53;

    private record Kept(JobRecord record, int size) {}

    private final HistoryFollower history;
    private final Function<FrameMessage, CompletableFuture<Receipt>> publisher;
    private final ClientRuntime runtime;
    private final SecureRandom random;

    @GuardedBy("this")
    private final Map<RecordOrigin, Kept> kept = new LinkedHashMap<>();

    @GuardedBy("this")
    private int keptBytes;

    RecordStore(
            HistoryFollower history,
            Function<FrameMessage, CompletableFuture<Receipt>> publisher,
            ClientRuntime runtime,
            SecureRandom random) {
        this.history = history;
        this.publisher = publisher;
        this.runtime = runtime;
        this.random = random;
    }

    /** Returns the record in a message; empty when it is none. All readers skip a malformed one. */
    static Optional<JobRecord> decode(DecodedMessage message) {
        try {
            return JobRecordCodec.decode(message.content());
        } catch (MalformedException e) {
            ClientLog.debug(
                    "skipping a record of room {0}: {1}", message.origin().room(), e.getMessage());
            return Optional.empty();
        }
    }

    long newTicket() {
        return random.nextLong() >>> (Long.SIZE - TICKET_BITS);
    }

    /** Publishes a record, and returns the event that the ledger has read it. Blocks while the outbox is full. */
    CompletableFuture<Boolean> write(JobRecord record) {
        try {
            return publisher
                    .apply(JobRecordCodec.encode(record))
                    .thenCompose(receipt -> history.readUpTo(receipt.position().orElseThrow()));
        } catch (ClientException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Keeps a record of about that many bytes, in place of the oldest ones. */
    synchronized void keep(RecordOrigin origin, JobRecord record, int length) {
        Kept entry = new Kept(record, length + RECORD_OVERHEAD);
        if (kept.putIfAbsent(origin, entry) == null) {
            keptBytes += entry.size();
        }
        for (Iterator<Kept> oldest = kept.values().iterator(); keptBytes > MOST_KEPT_BYTES; oldest.remove()) {
            keptBytes -= oldest.next().size();
        }
    }

    /**
     * Returns a record that was read before, on a thread that may be blocked; empty when the history no longer has it. Tries
     * until a node answers, or the result is cancelled.
     */
    CompletableFuture<Optional<JobRecord>> read(RecordOrigin origin) {
        CompletableFuture<Optional<JobRecord>> result = new CompletableFuture<>();
        Runnable attempt = () -> {
            if (!result.isDone()) {
                result.complete(findKept(origin).or(() -> fetch(origin)));
            }
        };
        new SerialTask(
                        runtime,
                        ClientRuntime.Work.CALLS,
                        ClientFailures.despiteRefusals(attempt),
                        result::completeExceptionally)
                .request();
        return result;
    }

    /** Returns whether records are being downloaded. */
    boolean isReading() {
        return history.isReading();
    }

    private synchronized Optional<JobRecord> findKept(RecordOrigin origin) {
        return Optional.ofNullable(kept.get(origin)).map(Kept::record);
    }

    private Optional<JobRecord> fetch(RecordOrigin origin) {
        return history.readAgain(origin.position().position()).stream()
                .filter(message -> RecordOrigin.of(message).id().equals(origin.id()))
                .findFirst()
                .flatMap(RecordStore::decode);
    }
}
