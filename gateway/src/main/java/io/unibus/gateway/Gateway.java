package io.unibus.gateway;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.operation.Operations;
import io.unibus.gateway.session.ClientEvents;
import io.unibus.gateway.session.GatewayContext;
import io.unibus.gateway.session.GatewaySession;
import io.unibus.gateway.session.Operation;
import io.unibus.gateway.session.Outlet;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.gateway.thread.LightThreads;
import io.unibus.gateway.thread.LimitedExecutor;
import io.unibus.gateway.view.GatewayException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One client of the bus, whose operations programs use in {@linkplain GatewaySession sessions}. Thread-safe; closed by its
 * creator, which takes at most 12 s.
 */
public final class Gateway implements AutoCloseable {
    /** The number of short operations that run at once. */
    private static final int WORKERS = 32;

    private static final Duration IDLE_THREAD_LIFE = Duration.ofSeconds(30);

    /** The time that running jobs and accepted requests get at the end, before the client is closed. */
    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(5);

    private final GatewayContext context;

    /** Its threads end by themselves, so that a task that comes after the end still frees what it holds. */
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_THREAD_LIFE.toSeconds(),
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            DaemonThreads.named("gateway-worker"));

    private final Set<GatewaySession> sessions = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<UnibusClient> client = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final CompletableFuture<Boolean> hurried = new CompletableFuture<>();
    private final AtomicBoolean suspended = new AtomicBoolean();
    private final Object closeLock = new Object();

    private Gateway(String version) {
        this.context = new GatewayContext(
                version, this::client, threads, LightThreads.or(threads), new LimitedExecutor(threads, WORKERS));
    }

    /**
     * Returns a gateway that connects in the background. Requests wait for that, and fail as it fails.
     *
     * @param connect returns a connected client with this listener
     */
    public static Gateway start(String version, Function<ClientListener, UnibusClient> connect) {
        return start(version, connect, event -> {});
    }

    /**
     * Returns such a gateway that passes on all events of its client, as the method {@code events} has them.
     *
     * @param onEvent must not block
     */
    public static Gateway start(
            String version, Function<ClientListener, UnibusClient> connect, Consumer<JsonMap> onEvent) {
        Gateway gateway = new Gateway(version);
        Runnable unused = gateway.context.events().watch(new ClientEvents.Watcher() {
            @Override
            public void event(JsonMap event) {
                onEvent.accept(event);
            }
        });
        unused = gateway.context.events().watch(gateway.context.rooms());
        gateway.threads.execute(() -> gateway.run(connect));
        return gateway;
    }

    private void run(Function<ClientListener, UnibusClient> connect) {
        try (UnibusClient connected = connect.apply(context.events())) {
            connected.onRoomJoined(context.events()::onRoomJoined);
            if (client.complete(connected)) {
                connected.run();
            }
            ended.complete(true);
        } catch (RuntimeException | Error e) {
            boolean isFirstEnd = ended.completeExceptionally(e); // before any request fails, so that awaitEnd tells
            client.completeExceptionally(e);
            if (isFirstEnd) {
                GatewayException reason = GatewayException.of(e);
                sessions.forEach(session -> session.failAll(reason));
            }
        }
    }

    /** Waits until the client is connected, or throws why it is not. */
    public void awaitConnection() {
        join(client);
    }

    /** Waits until the gateway is closed, or throws why its client has ended, as when the identity is revoked. */
    public void awaitEnd() {
        join(ended);
    }

    private static <T> T join(CompletableFuture<T> event) {
        try {
            return event.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /** Joins the room with this subject or id once the client is connected, and throws what the client throws. */
    public BusRoom room(String subjectOrId) {
        return context.rooms().find(client(), subjectOrId);
    }

    /** Sets whether the client stays off the bus, because its program is stopped. Has no effect before it has connected. */
    public void setSuspended(boolean isSuspended) {
        if (client.isDone() && !client.isCompletedExceptionally() && suspended.getAndSet(isSuspended) != isSuspended) {
            if (isSuspended) {
                client.join().suspend();
            } else {
                client.join().resume();
            }
        }
    }

    /** Returns how many requests have ended so far that ran beside many others. */
    public long overlappedRequests() {
        return context.overlap().count();
    }

    public boolean isClosed() {
        return context.isClosed().get();
    }

    /** Opens a session, which its creator closes. */
    public GatewaySession open(Outlet outlet) {
        return open(outlet, Operations::find);
    }

    /** Opens a session that finds its methods in another table. */
    public GatewaySession open(Outlet outlet, Function<String, Operation> operations) {
        return open(context, outlet, operations);
    }

    /** Opens the session of one among several programs, which has its own limits and offers. */
    public GatewaySession openForProgram(Outlet outlet, Function<String, Operation> operations) {
        return open(context.forProgram(new LimitedExecutor(threads, WORKERS)), outlet, operations);
    }

    private GatewaySession open(GatewayContext state, Outlet outlet, Function<String, Operation> operations) {
        GatewaySession session = new GatewaySession(state, outlet, operations, sessions::remove);
        sessions.add(session);
        return session;
    }

    /** Returns the client once it is connected, or throws why it is not, or no longer. */
    private UnibusClient client() {
        if (ended.isCompletedExceptionally()) {
            awaitEnd();
        }
        return join(client);
    }

    /** Takes no further job, and waits until those that run have stored their outcomes. Calls follow, since a job may need one. */
    public void drain(Duration grace) {
        long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(grace);
        context.jobs().stop(deadline);
        Duration left = Duration.ofNanos(deadline - System.nanoTime());
        CompletableFuture<?> stored = context.unstored().flush(any -> true, left);
        context.calls().stop(deadline);
        CompletableFuture.anyOf(stored, hurried).join();
    }

    /** Lets {@link #drain} return now. */
    public void endDrain() {
        hurried.complete(true);
        context.jobs().hurry();
        context.calls().hurry();
    }

    /** Lets running jobs finish, ends streams and waits, lets the other requests finish, and closes the client, which sends what it has. */
    @Override
    public void close() {
        synchronized (closeLock) {
            if (context.isClosed().get()) {
                return;
            }
            long deadline = System.nanoTime() + DRAIN_LIMIT.toNanos();
            context.jobs().stop(deadline);
            context.isClosed().set(true);
            sessions.forEach(GatewaySession::endWaiting);
            sessions.forEach(session -> session.awaitTasks(deadline));
            ended.complete(true);
            if (!client.completeExceptionally(GatewayException.closed()) && !client.isCompletedExceptionally()) {
                client.join().close();
            }
            sessions.forEach(GatewaySession::close);
            threads.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        }
    }
}
