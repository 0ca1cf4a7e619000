package io.unibus.mcp.stdio;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.mcp.RemoteServer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Finds a worker with a free place, and waits for a while if there is none. One thread opens; any may close. */
final class SessionOpener implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(250);
    /** For this time a failure also answers further requests, or each of those that have queued up would wait in turn. */
    private static final Duration FAILURE_HOLDS = Duration.ofMillis(250);

    /** The time that an attempt gets however little time is left, since the search for a worker alone takes a second. */
    private static final Duration SHORTEST_ATTEMPT = Duration.ofSeconds(5);

    private static final Set<String> PASSING = Set.of(
            ClientSession.UNREACHABLE,
            CallException.NO_WORKER,
            CallException.UNKNOWN_SERVICE,
            CallException.BUSY,
            CallException.CANCELLED,
            CallException.PEER_LOST);

    /** A session, and what its client has to learn about the server. */
    record Opened(ClientSession session, SessionSetup.Changes changes) {}

    private final Supplier<RemoteServer> servers;
    private final Duration timeout;
    private final ClientSession.Receiver receiver;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Optional<ClientSession> latest = Optional.empty();
    private Optional<CallException> lastFailure = Optional.empty();
    private long failedAt;

    SessionOpener(Supplier<RemoteServer> servers, Duration timeout, ClientSession.Receiver receiver) {
        this.servers = servers;
        this.timeout = timeout;
        this.receiver = receiver;
    }

    /** Returns the last session that was begun. */
    Optional<ClientSession> latest() {
        return latest;
    }

    /**
     * Returns a session whose server has had the client's setup.
     *
     * @throws CallException with a message for the client's user
     */
    Opened open(SessionSetup setup) throws InterruptedException {
        long start = System.nanoTime();
        if (lastFailure.isPresent() && start - failedAt < FAILURE_HOLDS.toNanos()) {
            throw lastFailure.get();
        }
        while (true) {
            try {
                return attempt(setup, start);
            } catch (RuntimeException e) {
                CallException failure = asCallException(e);
                if (!PASSING.contains(failure.code())
                        || Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0
                        || closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                    lastFailure = Optional.of(failure);
                    failedAt = System.nanoTime();
                    throw failure;
                }
            }
        }
    }

    private Opened attempt(SessionSetup setup, long start) throws InterruptedException {
        RemoteServer server = servers.get();
        ClientSession session = new ClientSession(server.room().call(server.request()), receiver);
        latest = Optional.of(session);
        try {
            if (closed.getCount() == 0) {
                session.close();
            }
            Duration left = timeout.minusNanos(System.nanoTime() - start);
            session.start(left.compareTo(SHORTEST_ATTEMPT) > 0 ? left : SHORTEST_ATTEMPT);
            return new Opened(session, setup.repeatIn(session));
        } catch (CallException e) {
            session.close();
            latest = Optional.empty();
            throw server.explain(e);
        }
    }

    private static CallException asCallException(RuntimeException e) {
        if (e instanceof CallException failure) {
            return failure;
        }
        if (e instanceof ProblemException problem) {
            return new CallException(CallException.FAILED, problem.detail() + " (" + problem.code() + ")");
        }
        return new CallException(
                e instanceof UnreachableException ? ClientSession.UNREACHABLE : CallException.FAILED,
                Objects.requireNonNullElseGet(e.getMessage(), e::toString));
    }

    /** Ends the session, and the search for one. */
    @Override
    public void close() {
        closed.countDown();
        latest.ifPresent(ClientSession::close);
    }
}
