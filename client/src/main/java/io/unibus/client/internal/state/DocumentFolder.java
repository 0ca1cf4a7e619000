package io.unibus.client.internal.state;

import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Small documents by name, each of which is replaced as a whole. Thread-safe. */
public interface DocumentFolder {
    /** Returns all documents by their names. */
    Map<String, byte[]> readAll();

    Optional<byte[]> read(String name);

    /** Creates, replaces or deletes a document while no other thread or process does, and durably. Returns the new one. */
    Optional<byte[]> change(String name, UnaryOperator<Optional<byte[]>> change);

    /** Returns the place of a document, for messages. */
    String placeOf(String name);
}
