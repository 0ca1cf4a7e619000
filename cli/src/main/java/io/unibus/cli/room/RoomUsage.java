package io.unibus.cli.room;

import io.unibus.cli.peer.StderrNotices;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.ProblemException;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.RoomUpkeep;
import java.net.HttpURLConnection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The usage and the upkeep of some rooms, for their table and their JSON. A table has its columns only if one of the
 * rooms has a history, with {@code ?} for what the node does not know yet, or is too old to tell. It has the column
 * {@code KIND} only if one of the rooms is a queue, and {@code NEEDS} only if one of them needs work.
 */
final class RoomUsage {
    private static final String FIELD = "history_usage";
    private static final String UNITS = "KMGT";

    private final boolean hasColumns;
    private final boolean hasKinds;
    private final Map<String, JsonObject> byRoom = new HashMap<>();
    private final Map<RoomId, RoomUpkeep> upkeep;
    private final Set<RoomUpkeep.Need> needs = EnumSet.noneOf(RoomUpkeep.Need.class);
    private Optional<Boolean> flows = Optional.empty();

    private RoomUsage(boolean hasColumns, List<RoomPolicy> policies, List<JsonObject> rooms) {
        this.hasKinds = policies.stream().anyMatch(RoomPolicy::isQueue);
        this.hasColumns = hasColumns;
        this.upkeep = RoomUpkeep.byRoom(rooms);
        upkeep.values().forEach(room -> needs.add(room.need()));
        needs.remove(RoomUpkeep.Need.NOTHING);
        for (JsonObject room : rooms) {
            room.object(FIELD).ifPresent(usage -> byRoom.put(room.requiredString("room_id"), usage));
        }
    }

    /** Returns no usage, and asks for none. */
    static RoomUsage none(RoomPolicy policy) {
        return new RoomUsage(false, List.of(policy), List.of());
    }

    /** Asks for the usage of one room. */
    static RoomUsage ofRoom(ControlPlaneClient client, RoomId room, RoomPolicy policy) {
        return ask(client, "/rooms/" + room, List.of(policy), json -> List.of(JsonObject.parseAnswer(json)));
    }

    /** Asks for the usage of the rooms of the list at a path. */
    static RoomUsage ofList(ControlPlaneClient client, String path, Stream<RoomPolicy> policies) {
        return ask(client, path, policies.toList(), JsonObject::parseArray);
    }

    private static RoomUsage ask(
            ControlPlaneClient client,
            String path,
            List<RoomPolicy> policies,
            Function<byte[], List<JsonObject>> parser) {
        boolean hasHistory =
                policies.stream().anyMatch(policy -> policy.history().isPresent());
        try {
            return new RoomUsage(
                    hasHistory, policies, parser.apply(client.request("GET", path + "?usage=true", new byte[0])));
        } catch (ProblemException e) {
            if (e.status() != HttpURLConnection.HTTP_UNAVAILABLE) {
                throw e;
            }
            return new RoomUsage(hasHistory, policies, List.of()); // the rooms are known, and worth showing
        }
    }

    /** Adds to the JSON whether its only room, a queue, has children, signals and values. */
    void showFlows(boolean hasFlows) {
        flows = Optional.of(hasFlows);
    }

    /** Returns whether somebody who has gone still has the key of a room. */
    boolean isRekeyDue(Room room) {
        return room.rekeyRequired()
                || (room.policy().encrypted()
                        && upkeepOf(room.roomId())
                                .filter(known -> known.need() != RoomUpkeep.Need.NOTHING)
                                .isPresent());
    }

    private Optional<RoomUpkeep> upkeepOf(RoomId room) {
        return Optional.ofNullable(upkeep.get(room));
    }

    /** Tells which commands help the rooms that need work. */
    void advise(StderrNotices notices) {
        if (needs.contains(RoomUpkeep.Need.REKEY)) {
            notices.tell(
                    "a room that needs a rekey has a key that a former member knows: an owner must run `unibus room rekey --all --due`");
        }
        if (needs.contains(RoomUpkeep.Need.REMOVAL)) {
            notices.tell("a room that needs a removal has a revoked owner, whom `unibus room members ROOM` shows:"
                    + " another owner must run `unibus room remove --all ENDPOINT`");
        }
        if (needs.contains(RoomUpkeep.Need.OWNER)) {
            notices.tell(
                    "a room that needs an owner cannot get one: an admin runs `unibus room delete ROOM`, and the members move to a new room");
        }
    }

    /** Returns the headings of a table of rooms, followed by those of the usage. */
    String[] headings(String... first) {
        Stream<String> own = hasColumns ? Stream.of("HISTORY", "MESSAGES", "REPLICAS") : Stream.empty();
        Stream<String> kind = hasKinds ? Stream.of("KIND") : Stream.empty();
        Stream<String> need = needs.isEmpty() ? Stream.empty() : Stream.of("NEEDS");
        return Stream.of(Stream.of(first), own, kind, need)
                .flatMap(part -> part)
                .toArray(String[]::new);
    }

    /** Returns the cells of a room, followed by those of its usage. */
    Object[] cells(RoomId room, RoomPolicy policy, Object... first) {
        List<String> own = hasColumns
                ? policy.history().map(limits -> cellsOf(room, limits)).orElse(List.of("-", "-", "-"))
                : List.of();
        Stream<String> kind = hasKinds ? Stream.of(policy.isQueue() ? "queue" : "room") : Stream.empty();
        Stream<String> need = needs.isEmpty()
                ? Stream.empty()
                : Stream.of(upkeepOf(room).map(known -> known.need().toString()).orElse("?"));
        return Stream.of(Stream.of(first), own.stream(), kind, need)
                .flatMap(part -> part)
                .toArray();
    }

    private List<String> cellsOf(RoomId room, HistoryPolicy limits) {
        Optional<JsonObject> known = Optional.ofNullable(byRoom.get(room.value()));
        return List.of(
                known.map(usage -> size(usage.requiredLong("bytes"))).orElse("?") + "/" + size(limits.maxBytes()),
                known.map(usage -> Long.toString(usage.requiredLong("messages")))
                        .orElse("?"),
                known.map(usage -> usage.requiredLong("current_replicas") + "/" + usage.requiredLong("replicas"))
                        .orElse("?"));
    }

    /** Returns a size in the units of {@code --history-bytes}, such as {@code 512}, {@code 1.5K} or {@code 64M}. */
    static String size(long bytes) {
        double scaled = (double) bytes;
        String unit = "";
        for (int next = 0; scaled >= 1024 && next < UNITS.length(); next++) {
            scaled /= 1024;
            unit = UNITS.substring(next, next + 1);
        }
        return String.format(Locale.ROOT, "%.1f", scaled).replace(".0", "") + unit;
    }

    void writeFields(RoomId room, JsonWriter json) {
        flows.ifPresent(has -> json.field("flows", has));
        upkeepOf(room).ifPresent(known -> json.object(RoomUpkeep.FIELD, known::writeFields));
        Optional.ofNullable(byRoom.get(room.value()))
                .ifPresent(usage -> json.object(FIELD, fields -> {
                    for (String name : List.of("messages", "bytes", "replicas", "current_replicas")) {
                        fields.field(name, usage.requiredLong(name));
                    }
                    usage.string("leader").ifPresent(leader -> fields.field("leader", leader));
                }));
    }
}
