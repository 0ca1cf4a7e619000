package io.unibus.node.demo;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientException;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.RefusedFrame;
import io.unibus.client.RoomInvitation;
import io.unibus.client.RoomMessage;
import io.unibus.client.StateDirectory;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A peer of the demo: an identity created for this run, its client, and the messages that it has read. Used by one
 * thread.
 */
final class DemoPeer implements AutoCloseable {
    private final String name;
    private final Identity identity;
    private final Path seedFile;

    private final BlockingQueue<RoomMessage> read = new LinkedBlockingQueue<>();
    private final CompletableFuture<BusRoom> joined = new CompletableFuture<>();
    private final CompletableFuture<RoomId> left = new CompletableFuture<>();
    private Optional<UnibusClient> client = Optional.empty();

    private DemoPeer(String name, Identity identity, Path seedFile) {
        this.name = name;
        this.identity = identity;
        this.seedFile = seedFile;
    }

    /**
     * Creates a peer with a new identity.
     *
     * @param seedFile the file to create; beside it, its client keeps what it has verified
     */
    static DemoPeer of(String name, Path seedFile) {
        return new DemoPeer(name, Identity.create(seedFile), seedFile);
    }

    /** Returns the handle in the allowlist. */
    String handle() {
        return name.toLowerCase(Locale.ROOT);
    }

    String name() {
        return name;
    }

    Identity identity() {
        return identity;
    }

    Path seedFile() {
        return seedFile;
    }

    Endpoint endpoint() {
        return identity.endpoint();
    }

    /**
     * Returns the client.
     *
     * @throws IllegalStateException when the peer is not connected
     */
    UnibusClient client() {
        return client.orElseThrow(() -> new IllegalStateException(name + " is not connected"));
    }

    /** Connects to a node and accepts room invitations from the given endpoints. */
    UnibusClient connect(URI node, Endpoint... inviters) {
        UnibusClient connected = UnibusClient.builder(node)
                .identity(identity)
                .state(StateDirectory.pathBeside(seedFile))
                .listener(new QuietListener())
                .connect();
        client = Optional.of(connected);
        connected.onRoom(room -> {
            if (!joined.isDone()) { // a later room has jobs, whose records are no talk
                room.subscribe(read::add);
                joined.complete(room);
            }
        });
        connected.acceptInvitationsFrom(inviters);
        return connected;
    }

    /** Waits until the peer has joined a room. */
    BusRoom awaitRoom(Duration limit) throws InterruptedException {
        return await(joined, limit, "has not joined the room");
    }

    /** Waits until the client reports that the peer was removed from the room. */
    void awaitLeft(Duration limit) throws InterruptedException {
        await(left, limit, "does not know that it was removed");
    }

    private <T> T await(CompletableFuture<T> event, Duration limit, String failure) throws InterruptedException {
        try {
            return event.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new StepFailedException(name + " " + failure + " within " + limit.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the next message that the peer reads; empty when none arrives within the limit. */
    Optional<RoomMessage> read(Duration limit) throws InterruptedException {
        return Optional.ofNullable(read.poll(limit.toMillis(), TimeUnit.MILLISECONDS));
    }

    void clearMessages() {
        read.clear();
    }

    @Override
    public void close() {
        client.ifPresent(UnibusClient::close);
        client = Optional.empty();
    }

    /** Ignores the events of a client, which would otherwise be logged, except for its removal from a room. */
    private final class QuietListener implements ClientListener {
        @Override
        public void onRefused(RefusedFrame frame) {}

        @Override
        public void onMissing(RoomId room, Endpoint sender, long frames) {}

        @Override
        public void onRoomBroken(RoomId room, ClientException reason) {}

        @Override
        public void onRoomLeft(RoomId room) {
            left.complete(room);
        }

        @Override
        public void onInvitation(RoomInvitation invitation) {}

        @Override
        public void onDisconnected(String reason) {}
    }
}
