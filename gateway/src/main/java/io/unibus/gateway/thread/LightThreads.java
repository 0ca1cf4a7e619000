package io.unibus.gateway.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * Makes the threads in which steps and submissions wait for their frame. They are virtual where the launcher says so, from Java 25 on.
 * One frame then wakes all its steps without a system call for each.
 */
public final class LightThreads {
    private static final boolean ARE_VIRTUAL = Boolean.getBoolean("unibus.virtual.threads");

    private LightThreads() {}

    /** Returns an executor that starts a virtual thread for each task, or else the given one. */
    public static Executor or(Executor platformThreads) {
        if (!ARE_VIRTUAL) {
            return platformThreads;
        }
        ThreadFactory factory = virtualFactory("gateway-light");
        return task -> factory.newThread(task).start();
    }

    private static ThreadFactory virtualFactory(String name) {
        try { // this code is compiled for Java 17
            Class<?> builder = Class.forName("java.lang.Thread$Builder");
            Object virtual = Thread.class.getMethod("ofVirtual").invoke(null);
            Object numbered =
                    builder.getMethod("name", String.class, long.class).invoke(virtual, name + "-", 1L);
            return (ThreadFactory) builder.getMethod("factory").invoke(numbered);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this Java has no virtual threads", e);
        }
    }
}
