package io.unibus.gateway.session;

import io.unibus.client.UnreachableException;
import io.unibus.client.internal.relay.WriteWatch;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Keeps the writes of one session in the order of their lines, as far as they share a key. A write begins when the earlier ones are
 * queued in the client, and holds no thread until then. Thread-safe.
 */
public final class WriteOrder {
    /** The turn of a request without keys. */
    static final Turn ANY_TIME = new Turn(CompletableFuture.allOf(), CompletableFuture.completedFuture(true));

    private final Map<Object, CompletableFuture<Boolean>> lastOfKey = new ConcurrentHashMap<>();

    /** The time in which one request may write. It ends when its records are queued, or else with its last task. */
    public static final class Turn {
        private final CompletableFuture<?> begun;
        private final CompletableFuture<Boolean> ended;
        private final AtomicInteger tasks = new AtomicInteger();

        private Turn(CompletableFuture<?> begun, CompletableFuture<Boolean> ended) {
            this.begun = begun;
            this.ended = ended;
        }

        /** Runs a task within this turn. */
        public void execute(Executor place, Runnable task) {
            if (ended.isDone()) {
                place.execute(task);
                return;
            }
            tasks.incrementAndGet();
            var unused = begun.whenCompleteAsync((all, outage) -> task.run(), place)
                    .whenComplete((done, failure) -> {
                        if (tasks.decrementAndGet() == 0) {
                            ended.complete(true);
                        }
                    });
        }

        /** Makes the call that writes so many records. It fails with an outage that it has waited behind, or their time-outs would add up. */
        public <T> T write(int records, Supplier<T> call) {
            try {
                if (begun.isCompletedExceptionally()) {
                    throw new UnreachableException(
                            "nothing was written, since no node has answered the write before it: try again when the bus is back");
                }
                return WriteWatch.during(call, records, () -> ended.complete(true));
            } catch (UnreachableException e) {
                ended.completeExceptionally(e);
                throw e;
            }
        }
    }

    /** Returns the next turn for some keys. The caller must execute a task in it. */
    synchronized Turn next(Set<?> keys) {
        if (keys.isEmpty()) {
            return ANY_TIME;
        }
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<?>[] earlier = keys.stream()
                .map(key -> lastOfKey.put(key, ended))
                .filter(Objects::nonNull)
                .toArray(CompletableFuture<?>[]::new);
        var unused = ended.whenComplete((done, outage) -> keys.forEach(key -> lastOfKey.remove(key, ended)));
        return new Turn(CompletableFuture.allOf(earlier), ended);
    }
}
