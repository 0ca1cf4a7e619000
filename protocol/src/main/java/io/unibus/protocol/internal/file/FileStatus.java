package io.unibus.protocol.internal.file;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of a file, as a node reports it.
 *
 * @param storedAt when it was completed, or until then when it was reserved
 * @param descriptor present once the file is complete
 * @param missing the chunks that are still to be sent, ascending
 */
public record FileStatus(
        FileId id,
        Endpoint sender,
        FileReservation reservation,
        Instant storedAt,
        Optional<SealedDescriptor> descriptor,
        List<ChunkRange> missing) {
    public FileStatus {
        missing = List.copyOf(missing);
    }

    public boolean isComplete() {
        return descriptor.isPresent();
    }

    /** Returns when the file goes; empty if it is held or not complete. */
    public Optional<Instant> expiresAt() {
        return reservation.keep().filter(keep -> isComplete()).map(storedAt::plus);
    }

    public boolean isMissing(int chunk) {
        return missing.stream().anyMatch(range -> range.first() <= chunk && chunk <= range.last());
    }

    public void writeFields(JsonWriter json) {
        json.field("id", id.hex());
        json.field("sender", sender.nkey());
        reservation.writeFields(json);
        json.field("stored_at", storedAt);
        descriptor.ifPresent(stored -> stored.writeFields(json));
        json.array("missing", missing, ChunkRange::writeFields);
    }

    public static FileStatus fromJson(JsonObject json) {
        return new FileStatus(
                new FileId(json.requiredString("id")),
                Endpoint.parse(json.requiredString("sender")),
                FileReservation.fromJson(json),
                json.requiredInstant("stored_at"),
                json.string("descriptor").map(SealedDescriptor::new),
                json.objects("missing").stream().map(ChunkRange::fromJson).toList());
    }
}
