package io.unibus.mcp.stdio;

/** Starts threads that may block in a pipe, where nothing can interrupt them. They end with their pipe or call. */
final class Daemons {
    private Daemons() {}

    static Thread start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
