package io.unibus.gateway.service;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The services that the programs of one gateway offer. Thread-safe.
 *
 * @param <T> a call or a job
 */
public final class SharedServices<T> {
    private record Key(RoomId room, String name) {}

    private final Map<Key, SharedService<T>> services = new ConcurrentHashMap<>();
    private final Function<T, Endpoint> callerOf;
    private final Consumer<T> refuse;

    /** Takes the sender of a call or job, and the action for one that no program can have. */
    public SharedServices(Function<T, Endpoint> callerOf, Consumer<T> refuse) {
        this.callerOf = callerOf;
        this.refuse = refuse;
    }

    /**
     * Adds an offer, and returns the action that withdraws it.
     *
     * @param isQueued whether it is for the jobs of a queue
     * @throws IllegalStateException when its program offers the service already
     */
    public Runnable add(RoomId room, boolean isQueued, ProgramOffer<T> offer) {
        Key key = new Key(room, offer.terms().name());
        Optional<Runnable> withdrawal = Optional.empty();
        while (withdrawal.isEmpty()) {
            withdrawal = services.computeIfAbsent(
                            key, first -> new SharedService<>(isQueued, callerOf, refuse, () -> services.remove(key)))
                    .add(offer);
        }
        return withdrawal.get();
    }
}
