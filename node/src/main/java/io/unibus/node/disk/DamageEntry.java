package io.unibus.node.disk;

import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * The damage to this node's replica of one stream.
 *
 * @param faults not empty
 * @param foundAt when the last of the faults was found
 */
public record DamageEntry(String stream, List<FileFault> faults, Instant foundAt, Phase phase) {
    /** Takes the place of a stream's name for the database of a single node. */
    public static final String DATABASE = "unibus.db";

    /** The fault of which only a count tells, so that its range is that of the whole stream. */
    public static final String SHORTFALL = "its blocks lack records that the server counts";

    /** The fault of a stream that was lost as a whole. It has no range, since its sequences are not known. */
    public static final FileFault GONE = FileFault.withoutRecords("the whole stream was lost");

    /** Begins the text of a fault in a Raft folder. */
    public static final String IN_RAFT = "in Raft's files, ";

    public enum Phase {
        DAMAGED,
        /** The replica was set aside, and its new copy is not verified yet. */
        COPYING,
        /** The replica is served as it is, since no whole one was found. */
        LOST,
        ACCEPTED
    }

    public DamageEntry {
        faults = List.copyOf(faults);
    }

    /** Returns the first fault, with a range that covers all. */
    public FileFault summary() {
        List<FileFault> ranges = faults.stream().filter(FileFault::hasRecords).toList();
        return new FileFault(
                faults.get(0).text(),
                ranges.stream().mapToLong(FileFault::first).min().orElse(1),
                ranges.stream().mapToLong(FileFault::last).max().orElse(0));
    }

    /** Returns whether a fault is known already. Its range can change when its neighbours are trimmed. */
    public boolean covers(FileFault fault) {
        return faults.stream()
                .anyMatch(known -> known.text().equals(fault.text())
                        ? !fault.hasRecords()
                                || fault.within(known.first(), known.last()).hasRecords()
                        : !known.text().equals(SHORTFALL)
                                && fault.hasRecords()
                                && known.first() <= fault.first()
                                && fault.last() <= known.last());
    }

    /** Returns whether the stream itself is damaged, and not only its Raft folder. */
    public boolean hasHole() {
        return !stream.equals(ReplicaFolder.META)
                && faults.stream().anyMatch(fault -> !fault.text().startsWith(IN_RAFT));
    }

    public boolean isOfWholeStream() {
        return faults.contains(GONE);
    }

    public boolean hasRaftDamage() {
        return faults.stream().anyMatch(fault -> fault.text().startsWith(IN_RAFT));
    }

    DamageEntry in(Phase next) {
        return new DamageEntry(stream, faults, foundAt, next);
    }

    void writeFields(JsonWriter json) {
        json.field("stream", stream);
        json.field("found_at", foundAt);
        json.field("phase", phase.name().toLowerCase(Locale.ROOT));
        json.array("faults", faults, (fault, object) -> {
            object.field("text", fault.text());
            object.field("first", fault.first());
            object.field("last", fault.last());
        });
    }

    static DamageEntry parse(JsonObject json) {
        return new DamageEntry(
                json.requiredString("stream"),
                json.objects("faults").stream()
                        .map(fault -> new FileFault(
                                fault.requiredString("text"), fault.requiredLong("first"), fault.requiredLong("last")))
                        .toList(),
                json.requiredInstant("found_at"),
                json.bool("lost").orElse(false) // as the releases 0.5.0 to 0.7.0 store this phase
                        ? Phase.LOST
                        : Phase.valueOf(json.requiredString("phase").toUpperCase(Locale.ROOT)));
    }
}
