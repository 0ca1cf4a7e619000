package io.unibus.node.bus.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.node.control.GrantedRoom;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.store.thread.DaemonWorker;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants new permissions to live connections of this node by reloading the configuration of its server: the server then
 * repeats the callout for each connection, without closing those that are admitted. Thread-safe; closed by {@link
 * EnforcedAccess}.
 */
final class GrantReloader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GrantReloader.class);

    private static final Duration RETRY = Duration.ofMillis(200);

    /** The delay of a reload that only {@link RepeatedGrants} want. Any earlier reload serves them too. */
    private static final Duration PUT_OFF = Duration.ofSeconds(3);

    private final Function<String, Future<?>> reloadServer;
    private final Supplier<Optional<String>> ownServer;
    private final BooleanSupplier answersLogins;
    private final Consumer<Collection<Endpoint>> onGranted;
    private final LongSupplier nanoTime;
    private final RepeatedGrants repeated;
    private final DaemonWorker worker = new DaemonWorker("bus-reload");
    private final ReloadPacer pacer = new ReloadPacer(); // used by the worker only

    /** The endpoints to tell after the next reload. */
    @GuardedBy("this")
    private final Set<Endpoint> waiting = new HashSet<>();

    @GuardedBy("this")
    private long begunReloads;

    @GuardedBy("this")
    private boolean isDue;

    @GuardedBy("this")
    private boolean isPutOff;

    private boolean isFailing; // used by the worker only

    /**
     * @param reloadServer reloads the server of an id
     * @param ownServer the id of this node's server; empty while it is not running
     * @param answersLogins returns whether this node can answer the authorization callout; without that, a reload would
     *     close connections
     * @param onGranted receives the endpoints whose connections have got rooms that they named
     */
    GrantReloader(
            Function<String, Future<?>> reloadServer,
            Supplier<Optional<String>> ownServer,
            BooleanSupplier answersLogins,
            Consumer<Collection<Endpoint>> onGranted,
            LongSupplier nanoTime) {
        this.reloadServer = reloadServer;
        this.ownServer = ownServer;
        this.answersLogins = answersLogins;
        this.onGranted = onGranted;
        this.nanoTime = nanoTime;
        this.repeated = new RepeatedGrants(nanoTime);
    }

    /**
     * Requests a reload for a connection that has gained permissions. Never blocks.
     *
     * @param held its rooms before the gain
     */
    synchronized void request(PeerConnection connection, Set<GrantedRoom> held) {
        if (connection.namesRooms()) {
            waiting.add(connection.endpoint());
            if (!isDue && isExcessive(connection, held)) {
                putOff();
                return;
            }
        }
        makeDue();
    }

    /** Requests a reload for obsolete permissions, unless another one begins or their connection ends within some seconds. Never blocks. */
    synchronized void requestLater(BooleanSupplier isConnected) {
        long before = begunReloads;
        worker.after(PUT_OFF.toMillis(), () -> {
            if (isConnected.getAsBoolean()) {
                makeDueUnlessBegun(before);
            }
        });
    }

    private synchronized void makeDueUnlessBegun(long before) {
        if (begunReloads == before) {
            makeDue();
        }
    }

    private boolean isExcessive(PeerConnection connection, Set<GrantedRoom> held) {
        return connection.granted().orElse(Set.of()).stream()
                .filter(room -> !held.contains(room))
                .map(GrantedRoom::roomId)
                .min(Comparator.comparing(RoomId::value))
                .map(room -> repeated.isExcessive(connection.endpoint(), room))
                .orElse(false);
    }

    private synchronized void putOff() {
        if (!isPutOff) {
            isPutOff = true;
            worker.after(PUT_OFF.toMillis(), this::catchUp);
        }
    }

    private synchronized void catchUp() {
        isPutOff = false;
        if (!waiting.isEmpty()) {
            makeDue();
        }
    }

    private synchronized void makeDue() {
        if (!isDue) {
            isDue = true;
            worker.execute(this::schedule); // after a reload that is under way, whose duration counts
        }
    }

    private void schedule() {
        worker.after(pacer.delay(nanoTime.getAsLong()).toMillis(), this::reload);
    }

    private synchronized Set<Endpoint> takeWaiting() {
        Set<Endpoint> taken = Set.copyOf(waiting);
        waiting.clear();
        begunReloads++;
        isDue = false;
        return taken;
    }

    private void reload() {
        Set<Endpoint> served = takeWaiting();
        Optional<String> server = ownServer.get().filter(id -> answersLogins.getAsBoolean());
        if (server.isEmpty()) {
            repeatLater(served, "nats-server is being started");
            return;
        }
        long begun = nanoTime.getAsLong();
        try {
            if (!awaitReload(server.get())) {
                repeatLater(served, "nats-server has ended");
                return;
            }
            isFailing = false;
            pacer.reloaded(begun, nanoTime.getAsLong());
            onGranted.accept(served);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            repeatLater(served, String.valueOf(e.getCause()));
        }
    }

    /** Reloads a server. Returns false as soon as that has ended, long before the request would time out. */
    private boolean awaitReload(String server) throws InterruptedException, ExecutionException {
        Future<?> reload = reloadServer.apply(server);
        while (true) {
            try {
                reload.get(RETRY.toMillis(), TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException e) {
                if (!ownServer.get().equals(Optional.of(server))) {
                    return false;
                }
            }
        }
    }

    private synchronized void repeatLater(Set<Endpoint> unserved, String reason) {
        if (!isFailing) {
            isFailing = true;
            log.info("new permissions could not be passed to nats-server yet, trying again: {}", reason);
        }
        waiting.addAll(unserved);
        if (!isDue) {
            isDue = true;
            worker.after(RETRY.toMillis(), this::reload);
        }
    }

    @Override
    public void close() {
        worker.end();
    }
}
