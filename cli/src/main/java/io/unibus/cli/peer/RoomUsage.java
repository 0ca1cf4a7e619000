package io.unibus.cli.peer;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.ProblemException;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The usage of the histories of some rooms, for their table and their JSON. A table has its columns only if one of the
 * rooms has a history, with {@code ?} for what the node does not know yet, or is too old to tell. It has the column
 * {@code KIND} only if one of the rooms is a queue.
 */
final class RoomUsage {
    private static final String FIELD = "history_usage";
    private static final String UNITS = "KMGT";

    private final boolean hasColumns;
    private final boolean hasKinds;
    private final Map<String, JsonObject> byRoom;

    private RoomUsage(boolean hasColumns, List<RoomPolicy> policies, Map<String, JsonObject> byRoom) {
        this.hasKinds = policies.stream().anyMatch(RoomPolicy::isQueue);
        this.hasColumns = hasColumns;
        this.byRoom = byRoom;
    }

    /** Returns no usage, and asks for none. */
    static RoomUsage none(RoomPolicy policy) {
        return new RoomUsage(false, List.of(policy), Map.of());
    }

    /** Asks for the usage of one room, if it has a history. */
    static RoomUsage ofRoom(ControlPlaneClient client, RoomId room, RoomPolicy policy) {
        return ask(client, "/rooms/" + room, List.of(policy), json -> List.of(JsonObject.parseAnswer(json)));
    }

    /** Asks for the usage of the rooms of the list at a path, if one of their policies has a history. */
    static RoomUsage ofList(ControlPlaneClient client, String path, Stream<RoomPolicy> policies) {
        return ask(client, path, policies.toList(), JsonObject::parseArray);
    }

    private static RoomUsage ask(
            ControlPlaneClient client,
            String path,
            List<RoomPolicy> policies,
            Function<byte[], List<JsonObject>> parser) {
        if (policies.stream().allMatch(policy -> policy.history().isEmpty())) {
            return new RoomUsage(false, policies, Map.of());
        }
        byte[] answer;
        try {
            answer = client.request("GET", path + "?usage=true", new byte[0]);
        } catch (ProblemException e) {
            if (e.status() != HttpURLConnection.HTTP_UNAVAILABLE) {
                throw e;
            }
            return new RoomUsage(true, policies, Map.of()); // the rooms are known, and worth showing
        }
        Map<String, JsonObject> byRoom = new HashMap<>();
        for (JsonObject room : parser.apply(answer)) {
            room.object(FIELD).ifPresent(usage -> byRoom.put(room.requiredString("room_id"), usage));
        }
        return new RoomUsage(true, policies, byRoom);
    }

    /** Returns the headings of a table of rooms, followed by those of the usage. */
    String[] headings(String... first) {
        Stream<String> own = hasColumns ? Stream.of("HISTORY", "MESSAGES", "REPLICAS") : Stream.empty();
        Stream<String> kind = hasKinds ? Stream.of("KIND") : Stream.empty();
        return Stream.concat(Stream.of(first), Stream.concat(own, kind)).toArray(String[]::new);
    }

    /** Returns the cells of a room, followed by those of its usage. */
    Object[] cells(RoomId room, RoomPolicy policy, Object... first) {
        List<String> own = hasColumns
                ? policy.history().map(limits -> cellsOf(room, limits)).orElse(List.of("-", "-", "-"))
                : List.of();
        Stream<String> kind = hasKinds ? Stream.of(policy.isQueue() ? "queue" : "room") : Stream.empty();
        return Stream.concat(Stream.of(first), Stream.concat(own.stream(), kind))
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
        Optional.ofNullable(byRoom.get(room.value()))
                .ifPresent(usage -> json.object(FIELD, fields -> {
                    for (String name : List.of("messages", "bytes", "replicas", "current_replicas")) {
                        fields.field(name, usage.requiredLong(name));
                    }
                    usage.string("leader").ifPresent(leader -> fields.field("leader", leader));
                }));
    }
}
