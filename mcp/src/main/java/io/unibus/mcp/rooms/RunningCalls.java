package io.unibus.mcp.rooms;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.JsonRpc;
import io.unibus.gateway.thread.DaemonThreads;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The calls of tools that run, each on a thread of its own. Each gets one answer, or none if it is cancelled, and no progress after
 * that. Thread-safe; closed by its creator.
 */
final class RunningCalls implements AutoCloseable {
    static final int MAX_CALLS = 32;

    /** The most time for the calls at the end of the input. Each is overdue, and so answered, before that. */
    private static final int CLOSE_SECONDS = 60;

    /** The time that calls get once nobody reads their answers. The official clients send SIGKILL 2 s after SIGTERM. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

    /** Runs a tool, and returns its {@link ToolResult}. */
    interface Work {
        JsonMap run(ToolClock clock) throws InterruptedException;
    }

    private final RpcOutput output;
    private final LongSupplier nanoTime;
    private final Map<Json, Call> calls = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("mcp-tool"));
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("mcp-progress"));

    RunningCalls(RpcOutput output, LongSupplier nanoTime) {
        this.output = output;
        this.nanoTime = nanoTime;
    }

    void start() {
        long interval = PROGRESS_INTERVAL.toMillis();
        var unused = timer.scheduleWithFixedDelay(this::tick, interval, interval, TimeUnit.MILLISECONDS);
    }

    /** Reports the progress of each call, and ends those that are overdue. */
    void tick() {
        calls.values().forEach(Call::tick);
    }

    /**
     * Begins a call. Only one thread may call this.
     *
     * @param answer takes its result, which is empty if the call is cancelled
     */
    void begin(Json id, Optional<Json> progressToken, Work work, Consumer<Optional<JsonMap>> answer) {
        if (calls.containsKey(id)) {
            throw new RpcException(JsonRpc.INVALID_REQUEST, "a request with this id is still running");
        }
        if (calls.size() >= MAX_CALLS) {
            answer.accept(Optional.of(ToolResult.failure(new ToolException(
                    "too-many-calls", MAX_CALLS + " tools are running, so nothing was done. Wait for one of them."))));
            return;
        }
        Call call = new Call(id, progressToken, work, answer);
        calls.put(id, call);
        threads.execute(call.task);
    }

    /** Ends a call without an answer, unless it is over. */
    void cancel(Json id) {
        Optional.ofNullable(calls.remove(id)).ifPresent(call -> {
            call.task.cancel(true);
            call.answer.accept(Optional.empty());
        });
    }

    /** Waits until each call is answered, since a script ends its input before it reads. Ends their waits once nobody reads. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            for (int second = 0; second < CLOSE_SECONDS; second++) {
                if (threads.awaitTermination(1, TimeUnit.SECONDS)) {
                    break;
                }
                if (output.isBroken()) {
                    cancelWaitingCalls();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        calls.keySet().forEach(this::cancel);
        timer.shutdownNow();
    }

    /** Ends all calls soon, since the host has gone. It may run beside {@link #close}. */
    void abandon() {
        threads.shutdown();
        cancelWaitingCalls();
        try {
            threads.awaitTermination(GRACE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        calls.keySet().forEach(this::cancel);
    }

    /** Spares the calls that wait for no other member, such as a {@code send} while the client connects. */
    private void cancelWaitingCalls() {
        calls.values().stream().filter(call -> !call.clock.waitLeft().isZero()).forEach(call -> cancel(call.id));
    }

    private final class Call {
        private final Json id;
        private final Optional<Json> progressToken;
        private final Consumer<Optional<JsonMap>> answer;
        private final ToolClock clock = new ToolClock(nanoTime);
        private final FutureTask<Boolean> task;
        private long reportedSeconds;

        Call(Json id, Optional<Json> progressToken, Work work, Consumer<Optional<JsonMap>> answer) {
            this.id = id;
            this.progressToken = progressToken;
            this.answer = answer;
            this.task = new FutureTask<>(() -> finish(work.run(clock)));
        }

        /** Answers, and returns true, unless the call is over. */
        private boolean finish(JsonMap result) {
            synchronized (output) {
                boolean isRunning = calls.remove(id, this);
                if (isRunning) {
                    answer.accept(Optional.of(result));
                }
                return isRunning;
            }
        }

        void tick() {
            if (!clock.isOverdue()) {
                progressToken.ifPresent(this::reportProgress);
            } else if (finish(
                    ToolResult.failure(
                            new ToolException(
                                    "timeout",
                                    "The tool has not finished in time. A message or job may still be sent; reading again is safe.")))) {
                task.cancel(true);
            }
        }

        private void reportProgress(Json token) {
            long seconds = clock.elapsed().toSeconds();
            synchronized (output) {
                if (equals(calls.get(id)) && seconds > reportedSeconds) {
                    reportedSeconds = seconds;
                    JsonMap params = Json.object()
                            .with("progressToken", token)
                            .with("progress", seconds)
                            .with("message", "waiting for " + seconds + " s");
                    output.write(JsonRpc.notification("notifications/progress").with("params", params));
                }
            }
        }
    }
}
