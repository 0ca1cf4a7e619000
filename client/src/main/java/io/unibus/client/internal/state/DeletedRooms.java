package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Frees the state of rooms that this identity has deleted itself. A node's word that a room was deleted frees nothing.
 * Thread-safe.
 *
 * <p>The latest rooms keep their state, since their tasks may still write it, and a backup may bring back a room that was deleted
 * by mistake. An older chain is replaced by a tombstone, which is one line with its {@link RoomOrigin}. The tombstone makes
 * the client refuse the room, so no node can show an earlier chain of it, or replay its messages.
 */
public final class DeletedRooms {
    /** The number of the latest rooms that keep their state. */
    public static final int KEPT = 16;

    /** The number of rooms that are freed together, since that takes a listing of the directory. */
    public static final int BATCH = 16;

    /** The number of documents over which the tombstones are spread. It is part of the stored format. */
    private static final int DOCUMENTS = 64;

    private static final String LATEST = "latest";

    private final DocumentFolder folder;
    private final ChainPins pins;
    private final RoomMemory memory;
    private final List<Consumer<Set<RoomId>>> listeners = new CopyOnWriteArrayList<>();

    public DeletedRooms(ClientState state) {
        this.folder = state.deleted();
        this.pins = state.pins();
        this.memory = state.memory();
    }

    /** Adds a listener of the rooms whose state this instance has freed. */
    public void onFreed(Consumer<Set<RoomId>> listener) {
        listeners.add(listener);
    }

    /**
     * Notes that this identity has deleted a room, and frees older ones. The next call continues after a failure.
     *
     * @param isStillDeleted asks a node, since a room may have been restored
     */
    public void add(RoomId room, Predicate<RoomId> isStillDeleted) {
        change(LATEST, lines -> Stream.concat(lines, Stream.of(room.value())));
        List<RoomId> latest = read(LATEST, line -> true, RoomId::new);
        if (latest.size() >= KEPT + BATCH) {
            List<RoomId> oldest = latest.subList(0, BATCH);
            free(oldest.stream().filter(isStillDeleted).collect(Collectors.toSet()));
            List<String> done = oldest.stream().map(RoomId::value).toList();
            change(LATEST, lines -> lines.filter(line -> !done.contains(line)));
        }
    }

    private void free(Set<RoomId> rooms) {
        for (RoomId room : rooms) {
            pins.unload(room); // another process may have freed it
            pins.links(room, 1).stream()
                    .findFirst()
                    .map(first -> RoomOrigin.of(first.content()).toLine())
                    .ifPresent(line -> change(documentOf(room), lines -> Stream.concat(lines, Stream.of(line))));
            pins.forget(room);
        }
        memory.forget(rooms);
        listeners.forEach(listener -> listener.accept(rooms));
    }

    public boolean hasTombstone(RoomId room) {
        String beginning = room + " ";
        return !read(documentOf(room), line -> line.startsWith(beginning), RoomOrigin::parse)
                .isEmpty();
    }

    /** Returns where a user finds the tombstone of a room. */
    public String placeOf(RoomId room) {
        return folder.placeOf(documentOf(room));
    }

    /** Returns the tombstones with a subject. */
    public List<RoomOrigin> origins(Subject subject) {
        String field = " " + subject + " ";
        return folder.readAll().entrySet().stream()
                .flatMap(document -> parse(
                        document.getKey(),
                        lines(document.getValue()).filter(line -> line.contains(field)),
                        RoomOrigin::parse)
                        .stream())
                .filter(origin -> origin.subject().equals(subject))
                .toList();
    }

    private static String documentOf(RoomId room) {
        return "tombstones-" + Math.floorMod(room.value().hashCode(), DOCUMENTS);
    }

    private <T> List<T> read(String name, Predicate<String> isWanted, Function<String, T> parser) {
        return parse(
                name, folder.read(name).stream().flatMap(DeletedRooms::lines).filter(isWanted), parser);
    }

    private <T> List<T> parse(String name, Stream<String> lines, Function<String, T> parser) {
        try {
            return lines.map(parser).toList();
        } catch (IllegalArgumentException e) {
            throw new StateDirectoryException(
                    folder.placeOf(name) + " is damaged (" + e.getMessage()
                            + "): restore it from a backup, or remove the damaged line",
                    e);
        }
    }

    private void change(String name, UnaryOperator<Stream<String>> change) {
        folder.change(
                name,
                before -> Optional.of(change.apply(before.stream().flatMap(DeletedRooms::lines))
                        .distinct()
                        .map(line -> line + "\n")
                        .collect(Collectors.joining())
                        .getBytes(StandardCharsets.US_ASCII)));
    }

    private static Stream<String> lines(byte[] document) {
        return new String(document, StandardCharsets.US_ASCII).lines();
    }
}
