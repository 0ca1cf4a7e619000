package io.unibus.node.damage;

import io.unibus.embeddednats.internal.FileFault;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.StreamKinds;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * One damaged replica, as its node reports it.
 *
 * @param rooms the names of the first rooms that it can affect
 * @param roomCount the number of all those rooms
 * @param obstacle why it is not repaired now, as a clause; empty if nothing is known against it
 */
public record DamagedReplica(
        String node,
        String stream,
        FileFault fault,
        Instant foundAt,
        State state,
        List<String> rooms,
        long roomCount,
        String obstacle) {
    static final int MAX_ROOMS = 10;

    static final String STRANDED = "no whole replica can lead";

    /** The obstacle that an accepted loss does not remove, and that a copy by hand removes without a loss. */
    static final String LACKS_RAFT = "its Raft files are damaged, and no other replica can lead";

    /** Names the procedure for a stream without a leader, as the end of a sentence. */
    public static final String COPY_BY_HAND = "follow \"Copy a stream by hand\" in docs/operation/troubleshooting.md.";

    public enum State {
        /** Another replica may be whole. */
        DAMAGED,
        COPYING,
        /** No replica is whole. */
        LOST,
        ACCEPTED
    }

    public DamagedReplica {
        rooms = List.copyOf(rooms);
    }

    static DamagedReplica of(String node, DamageEntry entry, boolean isLost, List<String> rooms, String obstacle) {
        State state = switch (entry.phase()) {
            case DAMAGED -> isLost ? State.LOST : State.DAMAGED;
            case COPYING -> isLost ? State.LOST : State.COPYING;
            case LOST -> State.LOST;
            case ACCEPTED -> State.ACCEPTED;
        };
        return new DamagedReplica(
                node,
                entry.stream(),
                entry.summary(),
                entry.foundAt(),
                state,
                rooms.stream().limit(MAX_ROOMS).toList(),
                rooms.size(),
                state == State.DAMAGED || state == State.COPYING ? obstacle : "");
    }

    /** Returns whether it still needs a repair, or the operator's decision. */
    public boolean isOpen() {
        return state != State.ACCEPTED;
    }

    /** Returns whether an operator can give up what it lacks: no copy is whole, or none that can lead. */
    public boolean mayBeGivenUp() {
        return (state == State.LOST || obstacle.equals(STRANDED)) && !StreamKinds.decidesAccess(stream);
    }

    boolean hasHole() {
        return fault.hasRecords() || !fault.text().startsWith(DamageEntry.IN_RAFT);
    }

    boolean lacksRecords() {
        return hasHole() || state == State.COPYING;
    }

    /** Returns what is damaged, such as "the history of room news (ID)". */
    public String subject() {
        String kind = StreamKinds.describe(stream);
        String more = roomCount > rooms.size() ? " and " + (roomCount - rooms.size()) + " more" : "";
        return rooms.isEmpty()
                ? kind
                : kind + (roomCount == 1 ? " of room " : " of the rooms ") + String.join(", ", rooms) + more;
    }

    /** Returns what the operator should do, as sentences. One that ends in a command has no full stop. */
    public String advice() {
        return switch (state) {
            case DAMAGED ->
                "Check the disk of " + node + ", and stop no other node. "
                        + (obstacle.isEmpty()
                                ? "The node copies the data again from a whole replica."
                                : "The repair waits, because " + obstacle + ".");
            case COPYING ->
                "Check the disk of " + node + ", and stop no other node. "
                        + (obstacle.isEmpty()
                                ? "The node is copying the data again."
                                : "The copy waits, because " + obstacle + ".")
                        + (mayBeGivenUp()
                                ? " Start all nodes. Only if that does not help, go on without the damaged data: unibus verify --accept-loss"
                                : "")
                        + (obstacle.equals(LACKS_RAFT) ? " If that lasts, " + COPY_BY_HAND : "");
            case LOST ->
                StreamKinds.decidesAccess(stream)
                        ? "No whole copy is left, and the damaged records admit nobody. Replace the disk, and import"
                                + " the last complete backup into an empty store."
                        : "No whole copy is left, so backups are partial. Check the disk. Then import the last complete"
                                + " backup into an empty store, or go on without the lost data: unibus verify"
                                + " --accept-loss";
            case ACCEPTED -> "The loss was accepted.";
        };
    }

    public void writeFields(JsonWriter json) {
        json.field("node", node);
        json.field("stream", stream);
        json.field("state", state.name().toLowerCase(Locale.ROOT));
        json.field("fault", fault.text());
        json.field("first_sequence", fault.first());
        json.field("last_sequence", fault.last());
        json.field("found_at", foundAt);
        json.strings("rooms", rooms);
        json.field("room_count", roomCount);
        if (!obstacle.isEmpty()) {
            json.field("obstacle", obstacle);
        }
    }

    static List<DamagedReplica> parseAll(JsonObject parent) {
        return parent.objects("replicas").stream().map(DamagedReplica::parse).toList();
    }

    private static DamagedReplica parse(JsonObject json) {
        return new DamagedReplica(
                json.requiredString("node"),
                json.requiredString("stream"),
                new FileFault(
                        json.requiredString("fault"),
                        json.requiredLong("first_sequence"),
                        json.requiredLong("last_sequence")),
                json.requiredInstant("found_at"),
                State.valueOf(json.requiredString("state").toUpperCase(Locale.ROOT)),
                json.strings("rooms"),
                json.requiredLong("room_count"),
                json.string("obstacle").orElse(""));
    }
}
