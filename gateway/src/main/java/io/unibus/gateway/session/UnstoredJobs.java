package io.unibus.gateway.session;

import io.unibus.client.internal.relay.SettlingJob;
import io.unibus.client.job.IncomingJob;
import io.unibus.gateway.service.ProgramState;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The jobs that the programs of one gateway have ended, and whose outcomes are not stored yet. Thread-safe. */
public final class UnstoredJobs {
    public record Entry(String id, String service, ProgramState program, CompletableFuture<Boolean> settled) {}

    private final Set<Entry> entries = ConcurrentHashMap.newKeySet();

    public void add(IncomingJob job, ProgramState program) {
        Entry entry = new Entry(job.id(), job.service(), program, ((SettlingJob) job).settled());
        entries.add(entry);
        var unused = entry.settled().thenRun(() -> entries.remove(entry));
    }

    /** Waits for the present jobs of some programs, and gives those that are still not stored after a time. It may complete with a lock. */
    public CompletableFuture<List<Entry>> flush(Predicate<ProgramState> programs, Duration timeout) {
        List<Entry> awaited =
                entries.stream().filter(job -> programs.test(job.program())).toList();
        return CompletableFuture.allOf(awaited.stream().map(Entry::settled).toArray(CompletableFuture<?>[]::new))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .handle((all, late) ->
                        awaited.stream().filter(job -> !job.settled().isDone()).toList());
    }
}
