package io.unibus.gateway.session;

import io.unibus.client.internal.relay.SettlingJob;
import io.unibus.client.job.IncomingJob;
import io.unibus.gateway.service.ProgramState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The jobs that the programs of one gateway have ended, and whose outcomes are not stored yet. Thread-safe. */
public final class UnstoredJobs {
    public record Entry(String id, String service, ProgramState program) {}

    private final Map<CompletableFuture<Boolean>, Entry> bySettling = new ConcurrentHashMap<>();

    public void add(IncomingJob job, ProgramState program) {
        if (job instanceof SettlingJob settling) {
            CompletableFuture<Boolean> settled = settling.settled();
            bySettling.put(settled, new Entry(job.id(), job.service(), program));
            var unused = settled.thenRun(() -> bySettling.remove(settled));
        }
    }

    /** Waits for the present jobs of some programs, and gives those that are still not stored after a time. It may complete with a lock. */
    public CompletableFuture<List<Entry>> flush(Predicate<ProgramState> programs, Duration timeout) {
        List<Map.Entry<CompletableFuture<Boolean>, Entry>> awaited = bySettling.entrySet().stream()
                .filter(job -> programs.test(job.getValue().program()))
                .toList();
        return CompletableFuture.allOf(awaited.stream().map(Map.Entry::getKey).toArray(CompletableFuture<?>[]::new))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .handle((all, late) -> awaited.stream()
                        .filter(job -> !job.getKey().isDone())
                        .map(Map.Entry::getValue)
                        .toList());
    }
}
