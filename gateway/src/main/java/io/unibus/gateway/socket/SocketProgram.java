package io.unibus.gateway.socket;

import io.unibus.gateway.Gateway;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.operation.SocketOperations;
import io.unibus.gateway.session.GatewayContext;
import io.unibus.gateway.session.Operation;
import io.unibus.gateway.stdio.LineSession;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.gateway.view.GatewayException;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/** One connection to the socket. It owns the thread that watches its program. Thread-safe. */
final class SocketProgram {
    /** The time that requests and outcomes get after the end of the input. The libraries wait for at least 12 s. */
    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(10);

    private static final int PULSES_UNTIL_FROZEN = 10;

    private final SocketChannel channel;
    private final SocketSettings settings;
    private final LineSession lines;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** Completes when the wait for outcomes is another's: that of a program that sends {@code flush}, or of the gateway's drain. */
    private final CompletableFuture<Boolean> flushedElsewhere = new CompletableFuture<>();

    SocketProgram(Gateway gateway, SocketChannel channel, SocketSettings settings, boolean isAdmitted) {
        this.channel = channel;
        this.settings = settings;
        Function<String, Operation> operations =
                isAdmitted ? new SocketOperations(this::greet)::find : method -> refuse();
        this.lines = new LineSession(
                outlet -> gateway.openForProgram(outlet, operations.compose(this::noteMethod)),
                ChannelStreams.input(channel),
                ChannelStreams.output(channel),
                /* mayNamePaths= */ false);
    }

    private String noteMethod(String method) {
        if (method.equals("flush")) {
            flushedElsewhere.complete(true);
        }
        return method;
    }

    private static Operation refuse() {
        throw new GatewayException(
                "overloaded",
                "the gateway has as many connections as it takes: connect once in each process, or start another gateway");
    }

    /** Serves the program until it has gone, and closes the connection. */
    void run() {
        try (lines) {
            lines.run();
            long deadline = System.nanoTime() + DRAIN_LIMIT.toNanos();
            lines.session().awaitAnswers(deadline);
            awaitOutcomes(Duration.ofNanos(deadline - System.nanoTime()));
        } finally {
            cut();
            ended.complete(true);
        }
    }

    /** Waits for a library without {@code flush}. It exits when its connection ends, and a service manager may then kill the gateway. */
    private void awaitOutcomes(Duration limit) {
        GatewayContext context = lines.session().gateway();
        CompletableFuture<?> stored = context.unstored().flush(context.program()::equals, limit);
        CompletableFuture.anyOf(stored, flushedElsewhere).join();
    }

    /** Ends the connection after the last answers, and returns that event. */
    CompletableFuture<Boolean> end() {
        flushedElsewhere.complete(true);
        lines.programEnded();
        return ended;
    }

    /** Ends the connection after the answers to its short requests. No stream gets its end, so the program keeps its offers for the next gateway. */
    CompletableFuture<Boolean> leave(long deadline) {
        flushedElsewhere.complete(true);
        lines.session().awaitAnswers(deadline);
        lines.stopWriting();
        return ended;
    }

    private void cut() {
        try {
            channel.close();
        } catch (IOException e) {
            GatewayException.LOG.log(System.Logger.Level.DEBUG, "a connection was not closed cleanly", e);
        }
    }

    private JsonMap greet(JsonMap params) {
        JsonMap fields = Json.object().with("seed_sha256", settings.seedDigest().get());
        String space = params.text("pid_space").orElse("");
        Optional<Long> pid = params.integer("pid");
        Consumer<Boolean> setFrozen =
                frozen -> setFrozen(pid.map(String::valueOf).orElse("unknown"), frozen);
        Optional<Runnable> watch =
                pid.flatMap(id -> settings.processes().watch(id, space, setFrozen, lines::programEnded));
        if (watch.isEmpty() && params.bool("pulses").orElse(false)) {
            long millis = settings.frozenAfter().toMillis() / PULSES_UNTIL_FROZEN;
            watch = Optional.of(() -> watchPulse(millis, setFrozen));
            fields = fields.with("pulse_ms", millis);
        }
        if (watch.isPresent() && !isWatched.getAndSet(true)) {
            var unused = ended.thenRun(DaemonThreads.start("program-watch", watch.get())::interrupt);
        }
        return fields;
    }

    /** Counts looks and not time, so that a pause of the gateway itself freezes nobody. */
    private void watchPulse(long millis, Consumer<Boolean> setFrozen) {
        try {
            long missed = 0;
            while (!ended.isDone()) {
                Thread.sleep(millis);
                missed = lines.hasSpoken() ? 0 : missed + 1;
                setFrozen.accept(missed >= PULSES_UNTIL_FROZEN);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void setFrozen(String pid, boolean isFrozen) {
        if (lines.session().gateway().program().setFrozen(isFrozen)) {
            GatewayException.LOG.log(
                    isFrozen ? System.Logger.Level.WARNING : System.Logger.Level.INFO,
                    isFrozen
                            ? "the program with the process id {0} is frozen: it gets no work, and loses its jobs after their leases"
                            : "the program with the process id {0} is no longer frozen",
                    pid);
        }
    }
}
