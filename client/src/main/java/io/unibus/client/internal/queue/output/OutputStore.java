package io.unibus.client.internal.queue.output;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.queue.log.LeaseClock;
import io.unibus.client.internal.runtime.ClientRuntime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The parts that the handlers of this client have emitted lately. Thread-safe. */
final class OutputStore {
    /** The time for which the parts of a run outlive it. */
    static final Duration KEEP_TIME = Duration.ofMinutes(1);

    private static final int MAX_RUN_WEIGHT = 1 << 20;
    private static final int MAX_WEIGHT = 16 << 20;
    private static final int MAX_ENDED_RUNS = 16_384;

    private final ClientRuntime runtime;
    private final LeaseClock clock;

    @GuardedBy("this")
    private final Map<RunKey, OutputBuffer> buffers = new HashMap<>();

    /** The buffers that have parts, beginning with the one that has been silent for longest. */
    @GuardedBy("this")
    private final Set<OutputBuffer> filled = new LinkedHashSet<>();

    @GuardedBy("this")
    private final Deque<OutputBuffer> ended = new ArrayDeque<>();

    @GuardedBy("this")
    private final Map<RunKey, List<CompletableFuture<Boolean>>> waiters = new HashMap<>();

    @GuardedBy("this")
    private int weight;

    OutputStore(ClientRuntime runtime) {
        this.runtime = runtime;
        this.clock = new LeaseClock(runtime, this::expire);
    }

    /** Adds a part unless its run has ended, and drops older ones for it. */
    synchronized void add(OutputBuffer buffer, EmittedPart part) {
        if (buffer.endedAt != LeaseClock.NEVER) {
            return;
        }
        buffers.put(buffer.run, buffer);
        buffer.add(part);
        weight += part.weight();
        filled.remove(buffer);
        filled.add(buffer);
        while (buffer.weight() > MAX_RUN_WEIGHT) {
            dropFrom(buffer);
        }
        while (weight > MAX_WEIGHT) {
            dropFrom(filled.iterator().next());
        }
        wake(buffer.run);
    }

    @GuardedBy("this")
    private void dropFrom(OutputBuffer buffer) {
        weight -= buffer.drop();
        if (buffer.weight() == 0) {
            filled.remove(buffer);
        }
    }

    synchronized void end(OutputBuffer buffer) {
        buffer.endedAt = clock.now();
        ended.add(buffer);
        expire();
        wake(buffer.run);
    }

    private synchronized void expire() {
        while (!ended.isEmpty()
                && (ended.size() > MAX_ENDED_RUNS || clock.isDue(ended.element().endedAt + KEEP_TIME.toNanos()))) {
            OutputBuffer oldest = ended.remove();
            buffers.remove(oldest.run, oldest);
            while (oldest.weight() > 0) {
                dropFrom(oldest);
            }
        }
    }

    @GuardedBy("this")
    private void wake(RunKey run) {
        waiters.getOrDefault(run, List.of()).forEach(waiter -> waiter.complete(true));
    }

    /** Answers a query once there is news. A run that is unknown here may be about to begin. */
    OutputPage awaitPage(OutputQuery query) {
        CompletableFuture<Boolean> news = new CompletableFuture<>();
        synchronized (this) {
            OutputPage page = pageFor(query);
            if (page.isLast() || !page.parts().isEmpty()) {
                return page;
            }
            waiters.computeIfAbsent(query.run(), first -> new ArrayList<>()).add(news);
        }
        try {
            runtime.await(news, OutputQuery.LONGEST_WAIT);
            return pageFor(query);
        } finally {
            news.complete(true);
            synchronized (this) {
                waiters.computeIfPresent(
                        query.run(),
                        (same, all) -> all.removeIf(CompletableFuture::isDone) && all.isEmpty() ? null : all);
            }
        }
    }

    private synchronized OutputPage pageFor(OutputQuery query) {
        OutputBuffer buffer = buffers.get(query.run());
        return buffer == null
                ? new OutputPage(false, query.offset(), query.isOver(), List.of())
                : buffer.pageFor(query);
    }
}
