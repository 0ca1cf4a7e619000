package io.unibus.protocol.internal.file;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;

/** The chunks from {@code first} through {@code last}. A file begins with chunk 0. */
public record ChunkRange(int first, int last) {
    void writeFields(JsonWriter json) {
        json.field("first", first);
        json.field("last", last);
    }

    static ChunkRange fromJson(JsonObject json) {
        return new ChunkRange(index(json, "first"), index(json, "last"));
    }

    static int index(JsonObject json, String field) {
        long number = json.requiredLong(field);
        if (number < 0 || number > Integer.MAX_VALUE) {
            throw new MalformedException("file", field + " is out of range");
        }
        return (int) number;
    }
}
