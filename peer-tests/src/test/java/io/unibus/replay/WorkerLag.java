package io.unibus.replay;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;

/** Tells from the steps of all jobs whether their worker is overloaded. The lag of a step is the time from the end of its work to its value. Thread-safe. */
final class WorkerLag {
    private static final long HIGH_MILLIS = BranchGenerator.AMPLE_MILLIS / 4;

    record RunKey(long trial, int run) {}

    /** For each run, the times at which the work of its open steps ends, by their ids. */
    @GuardedBy("this")
    private final Map<RunKey, Map<Integer, Long>> workEnds = new HashMap<>();

    @GuardedBy("this")
    private long lastHighLag;

    /** Takes an event of {@link BranchTrial#report} with its answer. */
    synchronized void take(RunKey run, String event, int id, String answer) {
        long now = System.currentTimeMillis();
        if (event.equals("run")) {
            workEnds.put(new RunKey(run.trial(), Integer.parseInt(answer)), new HashMap<>());
        } else if (event.equals("over")) {
            workEnds.remove(run);
        }
        Map<Integer, Long> ends = workEnds.get(run);
        if (ends == null) {
            return;
        }
        if (event.equals("work") && answer.startsWith("OK ")) {
            ends.put(id, now + Long.parseLong(answer.substring("OK ".length())));
        } else if (event.equals("end")) {
            Long end = ends.remove(id);
            if (end != null && now - end > HIGH_MILLIS) {
                lastHighLag = now;
            }
        }
    }

    /** Returns whether a step has lagged during the length of an ample timer. */
    synchronized boolean isHigh() {
        long now = System.currentTimeMillis();
        return now - lastHighLag < BranchGenerator.AMPLE_MILLIS
                || workEnds.values().stream()
                        .flatMap(ends -> ends.values().stream())
                        .anyMatch(end -> now - end > HIGH_MILLIS);
    }
}
