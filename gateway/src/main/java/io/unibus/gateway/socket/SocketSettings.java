package io.unibus.gateway.socket;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The things that a socket's connections need to know of their host.
 *
 * @param seedDigest returns that of the gateway's identity, once it has connected
 * @param frozenAfter the silence from which a program counts as frozen, if its process cannot be seen
 */
public record SocketSettings(Supplier<String> seedDigest, Processes processes, Duration frozenAfter) {
    /** The processes of the operating system. */
    public interface Processes {
        /**
         * Returns a task that watches a process until its end or an interrupt; empty if it cannot be seen from here.
         *
         * @param space the namespace in which the process has this id; empty on a system without any
         */
        Optional<Runnable> watch(long pid, String space, Consumer<Boolean> setFrozen, Runnable onEnd);
    }
}
