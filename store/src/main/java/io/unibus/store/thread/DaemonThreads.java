package io.unibus.store.thread;

import java.util.concurrent.ThreadFactory;

/** Makes the threads of the store and of the node. They have names, and do not keep Java running. */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Returns a thread that has not started. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    public static ThreadFactory named(String name) {
        return task -> create(name, task);
    }
}
