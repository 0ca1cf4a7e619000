package io.unibus.benchmarks;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Handle;
import io.unibus.protocol.UserRole;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Measures, with bus-auth {@code enforce}, the time from the creation of an encrypted room until its owner has the first message
 * of a guest that joins by itself.
 */
final class NewRoomBenchmark {
    private static final int OTHER_CONNECTIONS = 50;
    private static final int FIRST_ROOMS = 20;
    private static final int TIMED_ROOMS = 20;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Rooms that follow each other at once would measure how the node paces its reloads. */
    private static final Duration BETWEEN_ROOMS = Duration.ofMillis(300);

    private final BenchmarkRun run;
    private final NodeUnderTest node;
    private final ControlPlaneClient admin;
    private final Path directory;

    /** @param directory receives the identities and the state of the clients */
    NewRoomBenchmark(BenchmarkRun run, NodeUnderTest node, Identity admin, Path directory) {
        this.run = run;
        this.node = node;
        this.admin = ControlPlaneClient.of(node.url(), admin);
        this.directory = directory;
    }

    void measure() throws Exception {
        Identity other = addUser("other");
        ControlPlaneClient.of(node.url(), other)
                .createRoom(CreateRoomRequest.unencrypted(Optional.empty(), Optional.empty()));
        List<Socket> others = new ArrayList<>();
        try (UnibusClient owner = connect("owner");
                UnibusClient guest = connect("guest")) {
            while (others.size() < OTHER_CONNECTIONS) {
                others.add(BusLogin.logIn(node.bus(), other));
            }
            guest.acceptInvitationsFrom(owner.endpoint());
            guest.onRoom(room -> {
                var unused = room.publish("here");
            });
            OperationTimes times = new OperationTimes();
            for (int i = 0; i < FIRST_ROOMS + TIMED_ROOMS; i++) {
                if (i == FIRST_ROOMS) {
                    times.clear();
                }
                Thread.sleep(BETWEEN_ROOMS.toMillis());
                times.time(() -> meet(owner, guest));
            }
            run.report()
                    .add(
                            "enforce, new room to its guest's first message, beside " + OTHER_CONNECTIONS,
                            MeasureUnit.MILLIS,
                            times.p50());
        } finally {
            for (Socket socket : others) {
                socket.close();
            }
        }
    }

    private static void meet(UnibusClient owner, UnibusClient guest) throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        BusRoom room = owner.createRoom();
        room.subscribe(message -> first.complete(message.text()));
        room.invite(guest.endpoint());
        first.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private Identity addUser(String handle) {
        Identity identity = Identity.create(seedOf(handle));
        admin.addUser(new AddUserRequest(identity.endpoint(), new Handle(handle), UserRole.MEMBER));
        return identity;
    }

    private UnibusClient connect(String handle) {
        addUser(handle);
        return UnibusClient.connect(node.url(), seedOf(handle));
    }

    private Path seedOf(String handle) {
        return directory.resolve(handle + ".seed");
    }
}
