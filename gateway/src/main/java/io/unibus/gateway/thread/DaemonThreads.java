package io.unibus.gateway.thread;

import java.util.concurrent.ThreadFactory;

/** Creates threads that never delay the exit. They may block in a pipe or a terminal, where nothing can interrupt them. */
public final class DaemonThreads {
    private DaemonThreads() {}

    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    public static Thread start(String name, Runnable task) {
        Thread thread = named(name).newThread(task);
        thread.start();
        return thread;
    }
}
