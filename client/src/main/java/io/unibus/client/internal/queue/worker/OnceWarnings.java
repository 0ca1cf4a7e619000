package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.runtime.ClientLog;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Logs each kind of warning about the handler of one service once. Thread-safe. */
final class OnceWarnings {
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    void warn(String format, Object... parameters) {
        if (logged.add(format)) {
            ClientLog.warn(format, parameters);
        }
    }
}
