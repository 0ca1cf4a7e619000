package io.unibus.cli.call;

/** Starts threads that may block in a pipe or a terminal, where nothing can interrupt them. They never delay the exit. */
final class DaemonThreads {
    private DaemonThreads() {}

    static Thread start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
