package io.unibus.mcp.rooms;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientException;
import io.unibus.client.ClientListener;
import io.unibus.client.MessageLoss;
import io.unibus.client.RoomRef;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The client of the bus, and the rooms that the tools may use. What has failed or ended is tried again at its next use, so the
 * server outlives a missing profile or node. Thread-safe; closed by its creator.
 */
final class RoomAccess implements AutoCloseable {
    private final Function<ClientListener, UnibusClient> connector;
    private final List<String> allowed;
    private final Consumer<String> log;
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("mcp-rooms"));
    private final Map<RoomId, OpenRoom> open = new ConcurrentHashMap<>();

    /** The attempts to open a room, by the name that it was asked for with. */
    private final Map<String, CompletableFuture<OpenRoom>> byName = new ConcurrentHashMap<>();

    private Optional<CompletableFuture<UnibusClient>> client = Optional.empty();

    /** @param allowed the subjects or ids of the only rooms to use; empty for those that the user has accepted */
    RoomAccess(Function<ClientListener, UnibusClient> connector, List<String> allowed, Consumer<String> log) {
        this.connector = connector;
        this.allowed = List.copyOf(allowed);
        this.log = log;
    }

    /** Begins to connect, and to listen to the allowed rooms. */
    void start() {
        var unused = connection();
    }

    UnibusClient client() throws InterruptedException {
        return await(connection());
    }

    private synchronized CompletableFuture<UnibusClient> connection() {
        if (client.filter(attempt -> !attempt.isCompletedExceptionally()).isEmpty()) {
            CompletableFuture<UnibusClient> attempt = CompletableFuture.supplyAsync(this::connect, threads);
            client = Optional.of(attempt);
            var unused = attempt.thenAcceptAsync(this::attend, threads);
        }
        return client.orElseThrow();
    }

    private UnibusClient connect() {
        try {
            return connector.apply(new RoomEvents());
        } catch (RuntimeException e) {
            log.accept("cannot connect; the next use of a tool tries again: " + e.getMessage());
            throw new ToolException(
                    "not-connected",
                    "unibus cannot connect, so nothing was done. Tell the user, and try again when this is fixed: "
                            + e.getMessage());
        }
    }

    /** Opens the allowed rooms, and waits until the client is closed or its identity is revoked. */
    private void attend(UnibusClient bus) {
        for (String name : allowed) {
            var unused = opening(bus, name).whenComplete((room, failure) -> {
                if (failure != null) {
                    log.accept("cannot listen to " + name + " yet: "
                            + causeOf(failure).getMessage());
                }
            });
        }
        try {
            bus.run();
        } catch (RuntimeException e) {
            log.accept(String.valueOf(e.getMessage()));
            open.keySet().forEach(room -> end(room, e));
            synchronized (this) {
                client = Optional.empty();
            }
            bus.close();
        }
    }

    /** Returns the rooms that the tools may use. */
    List<RoomRef> list() throws InterruptedException {
        if (allowed.isEmpty()) {
            return client().listAcceptedRooms();
        }
        return client().listMyRooms().stream()
                .filter(room -> allowed.stream().anyMatch(name -> isNamed(room, name)))
                .toList();
    }

    /** Returns the allowed names that none of these rooms has. */
    List<String> missingFrom(List<RoomRef> rooms) {
        return allowed.stream()
                .filter(name -> rooms.stream().noneMatch(room -> isNamed(room, name)))
                .toList();
    }

    /** Returns a room by its subject or id, and listens to it from now on. */
    OpenRoom room(String name) throws InterruptedException {
        UnibusClient bus = client();
        return await(opening(bus, allowed.isEmpty() || allowed.contains(name) ? name : allowedNameOf(name)));
    }

    /** Returns the name under which a room is allowed. Only that is looked up, so a node's list cannot add a room. */
    private String allowedNameOf(String name) throws InterruptedException {
        return list().stream()
                .filter(room -> isNamed(room, name))
                .flatMap(room -> allowed.stream().filter(given -> isNamed(room, given)))
                .findFirst()
                .orElseThrow(() -> new ToolException(
                        "room-not-allowed", "The user has limited you to these rooms: " + String.join(", ", allowed)));
    }

    private static boolean isNamed(RoomRef room, String name) {
        return room.subject().value().equals(name) || room.roomId().value().equals(name);
    }

    private CompletableFuture<OpenRoom> opening(UnibusClient bus, String name) {
        byName.values().removeIf(attempt -> attempt.isCompletedExceptionally() || hasEnded(attempt));
        return byName.computeIfAbsent(name, key -> CompletableFuture.supplyAsync(() -> open(join(bus, key)), threads));
    }

    private BusRoom join(UnibusClient bus, String name) {
        if (!allowed.isEmpty()) {
            return bus.room(name);
        }
        return bus.acceptedRoom(name)
                .orElseThrow(() -> new ToolException(
                        "room-not-allowed",
                        "The user has neither created nor joined this room, and anybody can add a user to a room. Only the user can"
                                + " allow it, with --room."));
    }

    private boolean hasEnded(CompletableFuture<OpenRoom> attempt) {
        return attempt.isDone()
                && !attempt.isCompletedExceptionally()
                && attempt.join().hasEnded();
    }

    private OpenRoom open(BusRoom joined) {
        OpenRoom room = open.computeIfAbsent(joined.id(), id -> new OpenRoom(joined));
        try {
            room.listen();
        } catch (RuntimeException e) {
            end(joined.id(), e);
            throw e;
        }
        return room;
    }

    private void end(RoomId room, RuntimeException reason) {
        Optional.ofNullable(open.remove(room)).ifPresent(ended -> ended.end(reason));
    }

    /** Returns the result of a future, or throws its failure. The limit of the tool's call ends the wait. */
    static <T> T await(Future<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw causeOf(e) instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }

    private static Throwable causeOf(Throwable wrapper) {
        return Objects.requireNonNullElse(wrapper.getCause(), wrapper);
    }

    /** Closes the client, which sends what still waits. One that is connecting is closed when it has connected. */
    @Override
    public void close() {
        Optional<CompletableFuture<UnibusClient>> last;
        synchronized (this) {
            last = client;
            threads.shutdown();
        }
        last.ifPresent(attempt -> {
            var unused = attempt.thenAccept(UnibusClient::close);
        });
    }

    /** Passes on to the readers of a room what they may have missed. */
    private final class RoomEvents implements ClientListener {
        @Override
        public void onMissing(RoomId room, Endpoint sender, long frames) {
            note(room, "Some messages that members have sent did not arrive.");
        }

        @Override
        public void onLoss(MessageLoss loss) {
            note(
                    loss.room(),
                    switch (loss.cause()) {
                        case EXPIRED -> "Some messages have expired from the history before they were read.";
                        case DAMAGED -> "Some messages may be lost, since the disk of a node was damaged.";
                        case TOO_SLOW -> "Some messages came too fast, and were dropped.";
                        case ROLLED_BACK ->
                            "The history went back, as after a restore, so cursors may skip messages: read without one.";
                    });
        }

        @Override
        public void onDisconnected(String reason) {
            log.accept("lost the connection to the bus, reconnecting");
            open.values().stream()
                    .filter(room -> room.messages() instanceof BufferedMessages)
                    .forEach(room -> room.note("The connection was lost for a while: messages may be missing."));
        }

        @Override
        public void onRoomBroken(RoomId room, ClientException reason) {
            end(room, reason);
        }

        @Override
        public void onRoomLeft(RoomId room) {
            end(room, new ToolException("room-not-found", "You are no longer a member of this room; see `rooms`."));
        }

        private void note(RoomId room, String notice) {
            Optional.ofNullable(open.get(room)).ifPresent(affected -> affected.note(notice));
        }
    }
}
