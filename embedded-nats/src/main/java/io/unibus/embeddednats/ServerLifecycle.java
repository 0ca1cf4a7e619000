package io.unibus.embeddednats;

import io.unibus.embeddednats.NatsServerException.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the state of a server, of its child, and the pending requests to stop, suspend or restart it. The supervisor
 * writes the state, callers write the requests, and everyone reads both. Thread-safe.
 */
final class ServerLifecycle {
    private static final Logger log = LoggerFactory.getLogger(ServerLifecycle.class);

    private final StateListener listener;
    private final LongSupplier nanoTime;

    private ServerState state = ServerState.STOPPED;
    private Optional<NatsServerException> failure = Optional.empty();
    private String problem = "";
    private OptionalLong pid = OptionalLong.empty();
    private Optional<String> serverId = Optional.empty();
    private Optional<HostPort> clients = Optional.empty();
    private Optional<HostPort> monitoring = Optional.empty();
    private Optional<HostPort> webSocket = Optional.empty();
    private OptionalLong readySince = OptionalLong.empty();
    private Optional<Runnable> kill = Optional.empty();
    private boolean answering;
    private int launches;
    private Optional<String> suspension = Optional.empty();
    private Optional<String> pendingRequest = Optional.empty();
    private boolean stopExpected;
    private boolean stopRequested;
    private long stopDeadline;

    ServerLifecycle(StateListener listener, LongSupplier nanoTime) {
        this.listener = listener;
        this.nanoTime = nanoTime;
    }

    /** Makes every waiting thread check its condition again. */
    void wake() {
        change(() -> {});
    }

    void transitionTo(ServerState next, String reason) {
        change(() -> state = next);
        announce(next, reason);
    }

    /**
     * Records a new child.
     *
     * @param killer kills that child without blocking; harmless after its end
     */
    void launched(long childPid, Runnable killer) {
        change(() -> {
            pid = OptionalLong.of(childPid);
            kill = Optional.of(killer);
            launches++;
        });
    }

    void ready(
            String id,
            HostPort clientAddress,
            Optional<HostPort> monitoringAddress,
            Optional<HostPort> webSocketAddress) {
        change(() -> {
            serverId = Optional.of(id);
            clients = Optional.of(clientAddress);
            monitoring = monitoringAddress;
            webSocket = webSocketAddress;
            readySince = OptionalLong.of(nanoTime.getAsLong());
            answering = true;
            problem = "";
            state = ServerState.READY;
        });
        announce(ServerState.READY, "");
    }

    void childEnded() {
        change(() -> {
            pid = OptionalLong.empty();
            kill = Optional.empty();
            serverId = Optional.empty();
            monitoring = Optional.empty();
            webSocket = Optional.empty();
            readySince = OptionalLong.empty();
            answering = false;
        });
    }

    /** Records whether the child with that server id answers. Ignored when that is not the current child. */
    void answering(String id, boolean answers) {
        change(() -> {
            if (serverId.equals(Optional.of(id))) {
                answering = answers;
            }
        });
    }

    /** Records why the child is not ready, for the message of a wait that times out. */
    void problem(String text) {
        change(() -> problem = text);
    }

    void stopped() {
        transitionTo(ServerState.STOPPED, "");
    }

    void failed(NatsServerException why) {
        change(() -> {
            failure = Optional.of(why);
            state = ServerState.FAILED;
        });
        announce(ServerState.FAILED, String.valueOf(why.getMessage()));
    }

    /** Forbids the start of another child, however the current one ends. */
    void expectStop() {
        change(() -> stopExpected = true);
    }

    /** Requests a stop. Must be called before any signal is sent. The first call sets the time limit. */
    void requestStop(Duration limit) {
        change(() -> {
            if (!stopRequested) {
                stopExpected = true;
                stopRequested = true;
                stopDeadline = nanoTime.getAsLong() + limit.toNanos();
            }
        });
    }

    /** Kills the child at once and requests that none run until {@link #resume}. The first reason is kept. */
    void suspend(String reason) {
        change(() -> {
            if (suspension.isEmpty()) {
                suspension = Optional.of(reason);
                pendingRequest = suspension;
                problem = "it is suspended: " + reason;
            }
            kill.ifPresent(Runnable::run);
        });
    }

    /** Withdraws the request of {@link #suspend}. */
    void resume() {
        change(() -> {
            if (suspension.isPresent()) {
                suspension = Optional.empty();
                problem = "";
            }
        });
    }

    /**
     * Requests that the current child end and another be started. Ignored while the server is suspended or a stop is
     * expected.
     */
    void requestRestart(String reason) {
        change(() -> {
            if (suspension.isEmpty() && pendingRequest.isEmpty() && !stopExpected) {
                pendingRequest = Optional.of(reason);
            }
        });
    }

    /** Returns the reason of the suspension; empty when the server is not suspended. */
    synchronized Optional<String> suspension() {
        return suspension;
    }

    /**
     * Returns the reason of a requested restart or suspension, which makes the end of the current child no failure. It
     * is kept until {@link #takePendingRequest}, also when the suspension is withdrawn before the supervisor has seen
     * it.
     */
    synchronized Optional<String> pendingRequest() {
        return pendingRequest;
    }

    /**
     * Returns and clears the reason of a requested restart or suspension. Called by the supervisor, which then carries
     * the request out.
     */
    synchronized Optional<String> takePendingRequest() {
        Optional<String> taken = pendingRequest;
        pendingRequest = Optional.empty();
        return taken;
    }

    /** Waits until the suspension is complete or withdrawn. Returns whether there is certainly no child. */
    synchronized boolean awaitNoChild(Duration limit) throws InterruptedException {
        boolean ignored = await(() -> suspension.isEmpty() || hasNoChild(), limit);
        return hasNoChild();
    }

    private boolean hasNoChild() {
        return pid.isEmpty()
                && (state == ServerState.SUSPENDED || state == ServerState.STOPPED || state == ServerState.FAILED);
    }

    /** Returns whether a stop is expected or requested. */
    synchronized boolean stopExpected() {
        return stopExpected;
    }

    synchronized boolean stopRequested() {
        return stopRequested;
    }

    /** Returns whether any request asks for the end of the current child: a stop, a suspension or a restart. */
    synchronized boolean endRequested() {
        return stopRequested || pendingRequest.isPresent();
    }

    /** Returns the time left for the requested stop; {@link Long#MAX_VALUE} when none is requested. */
    synchronized long stopMillisLeft() {
        return stopRequested ? Math.max(0, (stopDeadline - nanoTime.getAsLong()) / 1_000_000) : Long.MAX_VALUE;
    }

    synchronized ServerState state() {
        return state;
    }

    synchronized OptionalLong pid() {
        return pid;
    }

    synchronized Optional<String> serverId() {
        return serverId;
    }

    synchronized Optional<HostPort> clients() {
        return clients;
    }

    synchronized Optional<HostPort> webSocket() {
        return webSocket;
    }

    synchronized Optional<HostPort> monitoring() {
        return monitoring;
    }

    /** Returns how long the current child has been ready; empty when it is not. */
    synchronized Optional<Duration> readyFor() {
        return readySince.isPresent()
                ? Optional.of(Duration.ofNanos(nanoTime.getAsLong() - readySince.getAsLong()))
                : Optional.empty();
    }

    synchronized boolean isAnswering() {
        return answering;
    }

    synchronized int restarts() {
        return Math.max(0, launches - 1);
    }

    /** Waits until the condition holds, checking it at every change. Returns whether it holds. */
    synchronized boolean await(BooleanSupplier condition, Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos(); // a wait takes real time, whatever the clock of a test says
        while (!condition.getAsBoolean()) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    /** Waits until the condition holds. */
    synchronized void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            wait();
        }
    }

    /** Waits until the server is ready. Throws when it is not ready in time or never will be. */
    synchronized void awaitReady(Duration timeout) throws InterruptedException {
        boolean decided = await(
                () -> (state == ServerState.READY && pendingRequest.isEmpty())
                        || state == ServerState.FAILED
                        || state == ServerState.STOPPED,
                timeout);

        if (failure.isPresent()) {
            throw failure.get().copyForThrow();
        }
        if (!decided) {
            throw new NatsServerException(
                    Reason.TIMED_OUT,
                    "nats-server was not ready within " + timeout.toMillis() + " ms"
                            + (problem.isEmpty() ? "" : ": " + problem));
        }
        if (state == ServerState.STOPPED) {
            throw new NatsServerException(Reason.STOPPED, "the server was stopped before it was ready");
        }
    }

    private synchronized void change(Runnable action) {
        action.run();
        notifyAll();
    }

    private void announce(ServerState next, String reason) {
        try {
            listener.changed(next, reason);
        } catch (RuntimeException e) {
            log.error("a listener failed at the change to {}", next, e);
        }
    }
}
