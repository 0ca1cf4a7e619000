package io.unibus.client.internal.runtime;

import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.UnreachableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/** The bounded waits of a program for what it writes to a node or reads from one. */
public final class BoundedWaits {
    /** The time for which a method waits for a node. */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A limit that stands for none, and whose nanoseconds can be added. */
    public static final Duration FOR_EVER = Duration.ofDays(36_500);

    /** The lowest rate that a write waits for. Its records travel to the node, and back as their receipt. */
    private static final int MIN_BYTES_PER_SECOND = 8_000;

    private BoundedWaits() {}

    /** Returns the value of a completed future, or throws its failure. */
    public static <T> T valueOf(CompletableFuture<T> completed) {
        try {
            return completed.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /** Throws if the current thread is about to wait for a write that only it can send. The write stays under way. */
    public static void refuseDeadlock(ClientRuntime runtime, CompletableFuture<?> write) {
        if (!write.isDone() && runtime.isSendingThread()) {
            throw new OutcomeUnknownException(
                    "an action on a receipt cannot wait for another write, which may still be sent:"
                            + " use thenCompose, or an ...Async method such as thenRunAsync");
        }
    }

    /** Waits for a write, and longer for a large one while the connection lives. Returns whether it is decided. */
    public static boolean awaitWrite(
            ClientRuntime runtime, CompletableFuture<?> write, long bytes, BooleanSupplier isConnected) {
        refuseDeadlock(runtime, write);
        boolean isDecided = runtime.await(write, TIMEOUT);
        for (long left = bytes / MIN_BYTES_PER_SECOND; !isDecided && left > 0 && isConnected.getAsBoolean(); left--) {
            isDecided = runtime.await(write, Duration.ofSeconds(1));
        }
        return isDecided;
    }

    /** Waits for something that is being fetched, for as long as a download goes on. Cancels it otherwise. */
    public static <T> T awaitRead(
            ClientRuntime runtime, CompletableFuture<T> read, String what, BooleanSupplier isReading) {
        try {
            while (!runtime.await(read, TIMEOUT)) {
                if (!isReading.getAsBoolean()) {
                    throw new UnreachableException(
                            "cannot read " + what + ": " + runtime.retries().describeOr("no node answers"));
                }
            }
            return valueOf(read);
        } finally {
            read.cancel(false);
        }
    }
}
