package io.unibus.client.internal.state;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Keeps documents for the life of a client. */
public final class MemoryFolder implements DocumentFolder {
    private final Map<String, byte[]> documents = new TreeMap<>();

    @Override
    public synchronized Map<String, byte[]> readAll() {
        return new TreeMap<>(documents);
    }

    @Override
    public synchronized Optional<byte[]> read(String name) {
        return Optional.ofNullable(documents.get(name));
    }

    @Override
    public synchronized Optional<byte[]> change(String name, UnaryOperator<Optional<byte[]>> change) {
        Optional<byte[]> after = change.apply(read(name));
        after.ifPresentOrElse(content -> documents.put(name, content), () -> documents.remove(name));
        return after;
    }

    @Override
    public String placeOf(String name) {
        return name;
    }
}
