package io.unibus.client.internal.queue.output;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The latest runs in a queue, since the ledger names only a job's last worker. Guarded by the ledger's monitor. */
final class RecentRuns {
    private static final int MAX_RUNS = 1_024;

    /** A run, with the time of its take in milliseconds since 1970. */
    record TakenRun(JobRun run, long time, boolean wasHandedBack) {}

    private final Map<RunKey, TakenRun> runs = new LinkedHashMap<>();

    void taken(JobRun run, long time) {
        runs.put(run.key(), new TakenRun(run, time, false));
        if (runs.size() > MAX_RUNS) {
            runs.remove(runs.keySet().iterator().next());
        }
    }

    void handedBack(RunKey key) {
        runs.computeIfPresent(key, (same, taken) -> new TakenRun(taken.run(), taken.time(), true));
    }

    /** Returns the runs of a job whose workers may still have their parts, oldest first. */
    List<TakenRun> of(LedgerJob job, long now) {
        Deque<TakenRun> found = new ArrayDeque<>();
        TakenRun taken = runs.get(new RunKey(job.id(), job.token()));
        while (taken != null) {
            found.addFirst(taken);
            taken = now - taken.time() > OutputStore.KEEP_TIME.toMillis()
                    ? null
                    : runs.get(new RunKey(job.id(), job.token() - found.size()));
        }
        return List.copyOf(found);
    }
}
