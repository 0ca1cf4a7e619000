package io.unibus.benchmarks;

import io.unibus.client.Identity;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Measures the latency of changes of a room. One client waits for each answer, and signs its links in advance. */
final class RoomChanges {
    private static final List<Integer> REKEY_SIZES = List.of(3, 30, 300);
    private static final Identity OWNER = SampleRooms.identity(0);
    /** The number of changes that are measured of each kind in a round, for each second of a load. */
    private static final int CHANGES_PER_SECOND = 50;
    /** Rekeys of more members than this take long, so only a fifth as many are measured. */
    private static final int SMALL_REKEY = 3;
    /** The number of endpoints that are invited into one room, limited so that rooms stay small. */
    private static final int INVITATIONS_PER_ROOM = 10;

    private final BenchmarkRun run;
    private final String name;
    private final HttpCaller caller;
    private final int changes;
    private int nextRoom;

    /**
     * Prepares the measurement.
     *
     * @param name of the node's store
     * @param caller {@link SampleRooms#identity} 0
     */
    RoomChanges(BenchmarkRun run, String name, HttpCaller caller) {
        this.run = run;
        this.name = name;
        this.caller = caller;
        this.changes = CHANGES_PER_SECOND * run.options().seconds();
    }

    /** The request that makes one change. */
    record Request(String path, String body, int status) {}

    void measure() throws Exception {
        measure("POST /rooms, unencrypted", number -> creation(new RoomId("created-" + number)));
        measure("POST /rooms, encrypted", number -> creation(newRoom()));
        measureInvitations();
        measureSignedInvitations();
        for (int members : REKEY_SIZES) {
            measureRekeys(members);
        }
    }

    private void measureInvitations() throws Exception {
        List<RoomId> rooms = IntStream.range(0, roomsOfInvitations())
                .mapToObj(room -> new RoomId("invited-" + room))
                .toList();
        for (RoomId room : rooms) {
            send(creation(room));
        }
        measure("POST /rooms/ID/members, unencrypted", number -> {
            RoomId room = rooms.get(number / INVITATIONS_PER_ROOM);
            return invitation(room, SampleRooms.invitation(SampleRooms.endpoint(1 + number)));
        });
    }

    private void measureSignedInvitations() throws Exception {
        List<SignedRoom> rooms = new ArrayList<>();
        for (int room = 0; room < roomsOfInvitations(); room++) {
            rooms.add(newRoom());
            send(creation(rooms.get(room)));
        }
        measure("POST /rooms/ID/members, encrypted", number -> {
            SignedRoom room = rooms.get(number / INVITATIONS_PER_ROOM);
            return invitation(room.id(), room.invitation(SampleRooms.endpoint(1 + number)));
        });
    }

    private int roomsOfInvitations() {
        return (total(changes) + INVITATIONS_PER_ROOM - 1) / INVITATIONS_PER_ROOM;
    }

    private void measureRekeys(int size) throws Exception {
        SignedRoom room = newRoom();
        send(creation(room));
        for (int number = 1; number < size; number++) {
            send(invitation(room.id(), room.invitation(SampleRooms.endpoint(number))));
        }
        int perRound = size > SMALL_REKEY ? changes / 5 : changes;
        measure("POST /rooms/ID/rekey, " + size + " members", perRound, number -> rekey(room));
    }

    private SignedRoom newRoom() {
        return SignedRoom.of(OWNER, nextRoom++);
    }

    private void measure(String what, IntFunction<Request> requests) throws Exception {
        measure(what, changes, requests);
    }

    /** Measures some changes in each round, after as many to warm up. */
    private void measure(String what, int perRound, IntFunction<Request> requests) throws Exception {
        OperationTimes sent = new OperationTimes();
        for (int number = 0; number < total(perRound); number++) {
            Request request = requests.apply(number);
            sent.time(() -> send(request));
            if ((number + 1) % perRound == 0) {
                if (number >= perRound) {
                    run.report().add(name + ", " + what, MeasureUnit.MILLIS, sent.p50());
                }
                sent.clear();
            }
        }
    }

    private int total(int perRound) {
        return perRound * (1 + run.options().rounds());
    }

    private void send(Request request) throws IOException {
        caller.post(request.path(), request.body(), request.status());
    }

    /** Returns a request to create a room without encryption. */
    static Request creation(RoomId room) {
        return new Request("/rooms", json(SampleRooms.creation(room)::writeFields), 201);
    }

    private static Request creation(SignedRoom room) {
        return new Request("/rooms", json(room.creation()::writeFields), 201);
    }

    /** Returns a request to add an endpoint to a room. */
    static Request invitation(RoomId room, InviteRequest request) {
        return new Request("/rooms/" + room + "/members", json(request::writeFields), 201);
    }

    private static Request rekey(SignedRoom room) {
        return new Request("/rooms/" + room.id() + "/rekey", json(room.rekey()::writeFields), 200);
    }

    private static String json(Consumer<JsonWriter> fields) {
        return new String(JsonWriter.object(fields), StandardCharsets.UTF_8);
    }
}
