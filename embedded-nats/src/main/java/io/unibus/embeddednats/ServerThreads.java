package io.unibus.embeddednats;

/** Makes the threads of a {@link NatsServer}. They have names, and do not keep Java running. */
final class ServerThreads {
    private ServerThreads() {}

    /** Returns a thread that has not started. */
    static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
