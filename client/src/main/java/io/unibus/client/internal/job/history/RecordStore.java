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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Writes records to the history, and reads the contents and results of jobs from it. It keeps only those in memory that it read last,
 * so that a history may be larger than the heap. Thread-safe.
 */
final class RecordStore {
    private static final int MAX_KEPT_BYTES = 8 << 20;
    private static final int RECORD_OVERHEAD = 256;
    private static final int TICKET_BITS = 53;

    private record Kept(JobRecord record, int size) {}

    private record Frame(long position, String id) {}

    private record Wanted(RecordOrigin origin, CompletableFuture<Optional<JobRecord>> result) {}

    private final HistoryFollower history;
    private final Function<FrameMessage, CompletableFuture<Receipt>> publisher;
    private final ClientRuntime runtime;
    private final SecureRandom random;

    @GuardedBy("this")
    private final Map<RecordOrigin, Kept> kept = new LinkedHashMap<>();

    @GuardedBy("this")
    private int keptBytes;

    /** The frames that are being fetched. All who want a record of a frame share one download. */
    @GuardedBy("this")
    private final Map<Frame, List<Wanted>> fetches = new HashMap<>();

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

    /** Keeps a content or result of about that many bytes, in place of the oldest ones. */
    synchronized void keep(RecordOrigin origin, JobRecord record, int length) {
        Kept entry = new Kept(record, length + RECORD_OVERHEAD);
        if (!(record instanceof JobRecord.Claim) && kept.putIfAbsent(origin, entry) == null) {
            keptBytes += entry.size();
        }
        for (Iterator<Kept> oldest = kept.values().iterator(); keptBytes > MAX_KEPT_BYTES; oldest.remove()) {
            keptBytes -= oldest.next().size();
        }
    }

    /**
     * Returns a record that was read before; empty when the history no longer has it. Tries until a node answers, or the result is
     * cancelled. What depends on the result must not block.
     */
    synchronized CompletableFuture<Optional<JobRecord>> read(RecordOrigin origin) {
        Kept known = kept.get(origin);
        if (known != null) {
            return CompletableFuture.completedFuture(Optional.of(known.record()));
        }
        Frame frame = new Frame(origin.position().position(), origin.frame());
        Wanted wanted = new Wanted(origin, new CompletableFuture<>());
        List<Wanted> all = fetches.computeIfAbsent(frame, first -> new ArrayList<>());
        all.add(wanted);
        if (all.size() == 1) {
            new SerialTask(
                            runtime,
                            ClientRuntime.Work.CALLS,
                            ClientFailures.despiteRefusals(() -> fetch(frame)),
                            failure -> endFetch(frame)
                                    .forEach(each -> each.result().completeExceptionally(failure)))
                    .request();
        }
        return wanted.result();
    }

    /** Returns whether records are being downloaded. */
    boolean isReading() {
        return history.isReading();
    }

    /** Fetches a frame, and keeps all its contents and results, since their jobs are likely to be next. */
    private void fetch(Frame frame) {
        if (endIfUnwanted(frame)) {
            return;
        }
        Map<String, JobRecord> found = new HashMap<>();
        for (DecodedMessage message : history.readAgain(frame.position())) {
            decode(message).ifPresent(record -> {
                RecordOrigin origin = RecordOrigin.of(message);
                found.put(origin.id(), record);
                keep(origin, record, message.content().length());
            });
        }
        for (Wanted wanted : endFetch(frame)) {
            wanted.result()
                    .complete(Optional.ofNullable(found.get(wanted.origin().id())));
        }
    }

    private synchronized boolean endIfUnwanted(Frame frame) {
        fetches.computeIfPresent(
                frame, (same, all) -> all.removeIf(each -> each.result().isDone()) && all.isEmpty() ? null : all);
        return !fetches.containsKey(frame);
    }

    private synchronized List<Wanted> endFetch(Frame frame) {
        return Objects.requireNonNullElse(fetches.remove(frame), List.of());
    }
}
