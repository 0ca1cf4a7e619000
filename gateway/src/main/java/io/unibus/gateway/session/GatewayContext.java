package io.unibus.gateway.session;

import io.unibus.client.UnibusClient;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.job.IncomingJob;
import io.unibus.gateway.service.ProgramState;
import io.unibus.gateway.service.SharedServices;
import io.unibus.gateway.thread.LimitedExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The state of a gateway as one program sees it. All sessions of HTTP count as one program. Thread-safe.
 *
 * @param client returns the client once it is connected, or throws why it is not, or no longer
 * @param threads runs tasks that may wait for long, and makes as many threads as it needs
 * @param lightThreads does the same for tasks that mostly wait for a write to a queue
 * @param workers runs short tasks
 * @param writers runs submissions and changes of values
 */
public record GatewayContext(
        String version,
        Supplier<UnibusClient> client,
        Executor threads,
        Executor lightThreads,
        Executor workers,
        Executor writers,
        KeyedExecutor queues,
        GatewayLimits limits,
        ProgramState program,
        SharedServices<IncomingCall> callServices,
        SharedServices<IncomingJob> jobServices,
        ClientEvents events,
        RoomNames rooms,
        RunningWork jobs,
        RunningWork calls,
        UnstoredJobs unstored,
        SavedPositions savedPositions,
        PausedSearches searches,
        RequestOverlap overlap,
        AtomicBoolean isClosed) {
    /** The number of writes that can wait for the node at once, and so share a frame. */
    private static final int WRITERS = 64;

    /** Creates the state of a gateway without requests. */
    public GatewayContext(
            String version, Supplier<UnibusClient> client, Executor threads, Executor lightThreads, Executor workers) {
        this(
                version,
                client,
                threads,
                lightThreads,
                workers,
                new LimitedExecutor(lightThreads, WRITERS),
                new KeyedExecutor(threads),
                new GatewayLimits(),
                new ProgramState(),
                new SharedServices<>(call -> call.caller().endpoint(), IncomingCall::cancel),
                new SharedServices<>(IncomingJob::submitter, IncomingJob::handBack),
                new ClientEvents(),
                new RoomNames(),
                new RunningWork(),
                new RunningWork(),
                new UnstoredJobs(),
                new SavedPositions(),
                new PausedSearches(System::nanoTime),
                new RequestOverlap(),
                new AtomicBoolean());
    }

    /** Returns the state for a further program. It has its own limits and queues of tasks, so that it holds up no other. */
    public GatewayContext forProgram(Executor ownWorkers) {
        return new GatewayContext(
                version,
                client,
                threads,
                lightThreads,
                ownWorkers,
                new LimitedExecutor(lightThreads, WRITERS),
                new KeyedExecutor(threads),
                limits.forProgram(),
                new ProgramState(),
                callServices,
                jobServices,
                events,
                rooms,
                jobs,
                calls,
                unstored,
                savedPositions,
                searches,
                overlap,
                isClosed);
    }
}
