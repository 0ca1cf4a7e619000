package io.unibus.mcp.rooms;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep the process alive, since any of them may be blocked in a write. */
final class DaemonThreads {
    private DaemonThreads() {}

    static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
