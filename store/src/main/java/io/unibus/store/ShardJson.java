package io.unibus.store;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.util.OptionalInt;

/** Reads and writes the field of a room's record that names the shared stream with its history. */
public final class ShardJson {
    private static final String FIELD = "shard";
    private static final int LAST_SHARD = 65_535;

    private ShardJson() {}

    /** @throws MalformedException when the field is not the number of a shard */
    public static OptionalInt read(JsonObject json) {
        if (json.number(FIELD).isEmpty()) {
            return OptionalInt.empty();
        }
        long shard = json.requiredLong(FIELD);
        if (shard < 0 || shard > LAST_SHARD) {
            throw new MalformedException("json", "field shard must be from 0 to " + LAST_SHARD);
        }
        return OptionalInt.of((int) shard);
    }

    public static void write(JsonWriter json, OptionalInt shard) {
        shard.ifPresent(number -> json.field(FIELD, number));
    }
}
