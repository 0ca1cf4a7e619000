package io.unibus.gateway.session;

import io.unibus.client.UnibusClient;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The state that all sessions of one gateway share. Thread-safe.
 *
 * @param client returns the client once it is connected, or throws why it is not, or no longer
 * @param threads runs tasks that may wait for long, and makes as many threads as it needs
 * @param workers runs short tasks
 * @param savedPositions those that subscriptions use. The client keeps only other clients from using them too
 */
public record GatewayContext(
        String version,
        Supplier<UnibusClient> client,
        Executor threads,
        Executor workers,
        KeyedExecutor queues,
        GatewayLimits limits,
        ClientEvents events,
        RoomNames rooms,
        RunningJobs jobs,
        Set<String> savedPositions,
        AtomicBoolean isClosed) {
    /** Creates the state of a gateway without requests. */
    public GatewayContext(String version, Supplier<UnibusClient> client, Executor threads, Executor workers) {
        this(
                version,
                client,
                threads,
                workers,
                new KeyedExecutor(threads),
                new GatewayLimits(),
                new ClientEvents(),
                new RoomNames(),
                new RunningJobs(),
                ConcurrentHashMap.newKeySet(),
                new AtomicBoolean());
    }
}
