package io.unibus.client.internal.relay;

import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/**
 * Makes the threads of jobs and steps, which mostly wait. They are virtual where the launcher says so: in a gateway on Java 25 or
 * newer. A change between two of them then needs no system call, which would be an eighth of the cost of a step. A program's own
 * handlers never get one, since they may compute for long.
 */
public final class LightThreads {
    private static final boolean ARE_VIRTUAL = Boolean.getBoolean("unibus.virtual.threads");

    private LightThreads() {}

    /** Returns a factory of daemon threads that are numbered under a name. If they cannot be virtual, the function makes it. */
    public static ThreadFactory named(String name, Function<String, ThreadFactory> otherwise) {
        if (!ARE_VIRTUAL) {
            return otherwise.apply(name);
        }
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
