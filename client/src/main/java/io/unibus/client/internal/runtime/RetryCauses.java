package io.unibus.client.internal.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The failures for which the tasks of a client are being repeated. They explain why a wait has run out. Thread-safe. */
public final class RetryCauses {
    private static final int MAX_NAMED = 3;

    /** The message of each task's last failure, the newest last. */
    @GuardedBy("this")
    private final Map<Object, String> causes = new LinkedHashMap<>();

    synchronized void note(Object task, Throwable failure) {
        causes.remove(task);
        causes.put(task, String.valueOf(failure.getMessage()));
    }

    synchronized void forget(Object task) {
        causes.remove(task);
    }

    /** Returns a clause with the newest causes, which may be those of several rooms; the given one if no task is failing. */
    public synchronized String describeOr(String otherwise) {
        List<String> newest = new ArrayList<>(causes.values());
        Collections.reverse(newest);
        return newest.isEmpty()
                ? otherwise
                : newest.stream().distinct().limit(MAX_NAMED).collect(Collectors.joining("; also: "));
    }
}
