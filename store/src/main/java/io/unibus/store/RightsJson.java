package io.unibus.store;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.RightsTable;
import java.util.Base64;
import java.util.Optional;

/** Reads and writes the field of a room's record that repeats the table of rights of its last link, in base64. */
public final class RightsJson {
    private static final String FIELD = "rights";

    private RightsJson() {}

    /** @throws MalformedException when the field is no table */
    public static Optional<RightsTable> read(JsonObject json) {
        try {
            return json.string(FIELD).map(Base64.getDecoder()::decode).map(RightsTable::decode);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("json", "field rights is no table of rights: " + e.getMessage());
        }
    }

    public static void write(JsonWriter json, Optional<RightsTable> rights) {
        rights.ifPresent(table -> json.field(FIELD, Base64.getEncoder().encodeToString(table.encode())));
    }
}
