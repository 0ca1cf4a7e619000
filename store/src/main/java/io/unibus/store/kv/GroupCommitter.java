package io.unibus.store.kv;

import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreUnavailableException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Commits concurrent writes to one bucket as one atomic batch, which costs the servers little more than one of them: one
 * entry in the Raft log, and one sync of each disk. A write is sent at once if no other is in flight; otherwise it waits
 * for that one, and those that arrive meanwhile join it. The callers' threads do all the work. Thread-safe.
 */
public final class GroupCommitter {
    /** The maximum size of the values in a group; a larger write goes alone. */
    static final int MAX_GROUP_BYTES = 64 << 10;

    private final Function<List<BatchPut>, CompletableFuture<OptionalLong>> writer;
    private final Duration maxDelay;
    private final Duration limit;

    /** The group that further writes can join. */
    private @Nullable WriteGroup open;

    private volatile CompletableFuture<OptionalLong> lastSent = CompletableFuture.completedFuture(OptionalLong.empty());

    /**
     * Creates the committer.
     *
     * @param writer writes a batch to the bucket, like {@link BucketWriter#putAll}
     * @param maxDelay the longest time for which a write waits for the one in flight
     * @param limit the longest wait for the result of a batch
     */
    public GroupCommitter(
            Function<List<BatchPut>, CompletableFuture<OptionalLong>> writer, Duration maxDelay, Duration limit) {
        this.writer = writer;
        this.maxDelay = maxDelay;
        this.limit = limit;
    }

    /**
     * Writes entries atomically, and waits for the result. If a server refuses the group, which may be due to another
     * caller, they are sent again alone.
     *
     * @param puts each with a {@link Precondition.KeyAt}, so that at most one of the two attempts can succeed
     * @param deadline the time after which no second attempt is made
     * @return the revision of the last entry; empty when a server refused the write, which is not final
     * @throws StoreUnavailableException when nothing was written
     * @throws OutcomeUnknownException when the entries may have been written
     */
    public OptionalLong commit(List<BatchPut> puts, Deadline deadline) {
        if (!puts.stream().allMatch(put -> put.precondition() instanceof Precondition.KeyAt)) {
            throw new IllegalArgumentException("each write of a group must expect a revision of its key");
        }
        WriteGroup group;
        int end;
        synchronized (this) {
            group = open != null && open.hasRoomFor(puts) ? open : new WriteGroup();
            open = group;
            end = group.add(puts);
        }
        if (end == puts.size()) { // the first caller sends for all
            sendAfterLast(group);
        }
        OptionalLong last = BucketWriter.await(group.result, limit);
        if (last.isPresent()) {
            return OptionalLong.of(last.getAsLong() - (group.size() - end));
        }
        return group.size() == puts.size() || deadline.hasPassed() ? last : retryAlone(puts);
    }

    private void sendAfterLast(WriteGroup group) {
        boolean interrupted = false;
        try {
            lastSent.get(maxDelay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // Its own callers handle that.
        } catch (InterruptedException e) {
            interrupted = true; // restored later, or the writes of the others would fail
        }
        try {
            send(group);
        } catch (RuntimeException | Error e) {
            group.result.completeExceptionally(e);
            throw e;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void send(WriteGroup group) {
        synchronized (this) {
            if (group.equals(open)) {
                open = null;
            }
            lastSent = group.result;
        }
        var unused = writer.apply(List.copyOf(group.byKey.values())).whenComplete((revision, failure) -> {
            if (failure == null) {
                group.result.complete(revision);
            } else {
                group.result.completeExceptionally(failure);
            }
        });
    }

    private OptionalLong retryAlone(List<BatchPut> puts) {
        try {
            return BucketWriter.await(writer.apply(puts), limit);
        } catch (StoreUnavailableException e) {
            return OptionalLong.empty(); // the refusal of the group stands, and is not final
        }
    }

    /** The writes of one batch. Changes only while it is open, under the lock of the committer. */
    private static final class WriteGroup {
        private final Map<String, BatchPut> byKey = new LinkedHashMap<>();
        private final CompletableFuture<OptionalLong> result = new CompletableFuture<>();
        private long bytes;

        boolean hasRoomFor(List<BatchPut> puts) {
            return size() + puts.size() <= BucketWriter.MAX_BATCH_SIZE
                    && bytes + bytesOf(puts) <= MAX_GROUP_BYTES
                    && puts.stream().noneMatch(put -> byKey.containsKey(put.key()));
        }

        /** Adds writes of different keys, and returns the new size. */
        int add(List<BatchPut> puts) {
            puts.forEach(put -> byKey.put(put.key(), put));
            bytes += bytesOf(puts);
            return size();
        }

        int size() {
            return byKey.size();
        }

        private static long bytesOf(List<BatchPut> puts) {
            return puts.stream().mapToLong(put -> put.value().length).sum();
        }
    }
}
