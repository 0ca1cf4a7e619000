package io.unibus.store;

import io.unibus.protocol.Generation;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The last import of a snapshot into a store, by which peers notice a restore. No snapshot contains it.
 *
 * @param generation the number of a {@link Generation}
 * @param ends the last position of each history in the snapshot
 */
public record LastImport(long generation, Map<RoomId, Long> ends) {
    public static final LastImport NONE = new LastImport(0, Map.of());

    /** Keeps a part well below the size of a message. */
    private static final int ROOMS_PER_PART = 2_000;

    public LastImport {
        ends = Map.copyOf(ends);
    }

    /** Returns the generation of an import that follows one of a number. A number that a wrong clock has made is left behind. */
    public static long generationAfter(long earlier, Instant now) {
        return Math.max(now.toEpochMilli(), Generation.isInFuture(earlier, now) ? 1 : earlier + 1);
    }

    /** Returns the last position that a history had from the import; empty if there was no import. */
    public OptionalLong endOf(RoomId room) {
        return generation == 0 ? OptionalLong.empty() : OptionalLong.of(ends.getOrDefault(room, 0L));
    }

    /** Returns at least one JSON document, for a {@link Reader}. */
    public List<byte[]> toParts() {
        List<Map.Entry<RoomId, Long>> all = List.copyOf(ends.entrySet());
        List<byte[]> parts = new ArrayList<>();
        for (int from = 0; from == 0 || from < all.size(); from += ROOMS_PER_PART) {
            int to = Math.min(all.size(), from + ROOMS_PER_PART);
            List<Map.Entry<RoomId, Long>> some = all.subList(from, to);
            parts.add(JsonWriter.object(json -> {
                json.field("generation", generation);
                json.field("final", to == all.size());
                json.array("histories", some, (end, fields) -> {
                    fields.field("room", end.getKey().value());
                    fields.field("last", end.getValue().longValue());
                });
            }));
        }
        return parts;
    }

    /** Returns the generation of one of those documents. */
    public static long generationIn(byte[] part) {
        return JsonObject.parse(part).requiredLong("generation");
    }

    /** Puts imports together from their parts, in the order in which those were written. Not thread-safe. */
    public static final class Reader {
        private Map<RoomId, Long> ends = new HashMap<>();
        private long generation;
        private LastImport whole = NONE;

        /** @throws io.unibus.protocol.MalformedException when the part has another form */
        public void add(byte[] part) {
            JsonObject json = JsonObject.parse(part);
            if (json.requiredLong("generation") != generation) {
                generation = json.requiredLong("generation");
                ends.clear();
            }
            json.objects("histories")
                    .forEach(end -> ends.put(new RoomId(end.requiredString("room")), end.requiredLong("last")));
            if (json.requiredBoolean("final")) {
                whole = new LastImport(generation, ends);
                ends = new HashMap<>();
            }
        }

        /** Returns the last import whose final part was added. */
        public LastImport whole() {
            return whole;
        }
    }
}
