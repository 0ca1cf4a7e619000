package io.unibus.client;

import io.unibus.client.internal.state.PositionStore;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;

/** Another process that uses a state directory. Prints one line, and holds what it has until its input ends. */
final class StateDirectoryUser {
    static final RoomId ROOM = new RoomId("build-room");
    static final int JOINS = 30;

    private StateDirectoryUser() {}

    /** Runs with a directory and either {@code read} or {@code join}. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        try (StateDirectory state = StateDirectory.open(directory, Duration.ZERO)) {
            if (arguments[1].equals("join")) {
                System.out.println("joining");
                joinMany(state, "other");
            } else {
                try (PositionStore position = state.memory().positions(ROOM, "billing")) {
                    report("reading from " + position.read());
                }
            }
        } catch (StateDirectoryException e) {
            System.out.println(e.getMessage());
        }
    }

    /** Joins rooms whose ids begin with a prefix, and changes the file in both ways that there are. */
    static void joinMany(StateDirectory state, String prefix) {
        for (int i = 0; i < JOINS; i++) {
            state.memory().join(new RoomId(prefix + "-left"));
            state.memory().join(new RoomId(prefix + "-" + i));
            state.memory().leave(new RoomId(prefix + "-left"));
        }
    }

    private static void report(String line) throws IOException {
        System.out.println(line);
        System.in.transferTo(OutputStream.nullOutputStream());
    }
}
