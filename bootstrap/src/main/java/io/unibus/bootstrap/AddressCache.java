package io.unibus.bootstrap;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Resolves host names and caches their last addresses. If a name cannot be resolved in time, its last address is used,
 * because a node that cannot reach its peers often cannot reach the name server either. Thread-safe.
 */
final class AddressCache {
    private final Resolver resolver;
    private final Executor executor;
    private final long timeoutMillis;
    private final long limitMillis;
    private final Map<String, InetAddress> last = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<InetAddress>> running = new ConcurrentHashMap<>();

    /** Resolves a host name, which may take long. */
    @FunctionalInterface
    interface Resolver {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    /**
     * @param timeoutMillis the time limit for a name whose last address is known
     * @param limitMillis the time limit for any other name
     */
    AddressCache(Resolver resolver, Executor executor, long timeoutMillis, long limitMillis) {
        this.resolver = resolver;
        this.executor = executor;
        this.timeoutMillis = timeoutMillis;
        this.limitMillis = limitMillis;
    }

    /** Returns the address of a host. Empty if the name cannot be resolved in time and never was before. */
    Optional<InetAddress> of(String host) throws InterruptedException {
        // never more than one lookup per name: a hanging one may outlast many probes
        CompletableFuture<InetAddress> resolving =
                running.compute(host, (name, before) -> before == null || before.isDone() ? begin(name) : before);
        Optional<InetAddress> before = Optional.ofNullable(last.get(host));
        try {
            return Optional.of(resolving.get(before.isPresent() ? timeoutMillis : limitMillis, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return before;
        }
    }

    private CompletableFuture<InetAddress> begin(String host) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        InetAddress address = resolver.resolve(host);
                        last.put(host, address);
                        return address;
                    } catch (UnknownHostException e) {
                        throw new CompletionException(e);
                    }
                },
                executor);
    }
}
