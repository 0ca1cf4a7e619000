package io.unibus.streams.file;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.file.ChunkRange;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.FileStatus;
import io.unibus.protocol.internal.file.SealedDescriptor;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The stored state of a file.
 *
 * @param upload names its chunks
 * @param since when it entered its phase, or about when its upload was last active
 * @param attached for a held file, a position of the log at or after the record that names it; 0 if unknown
 * @param revision of the stored record from which this one is derived; 0 for none
 */
record FileRecord(
        FileKey key,
        Endpoint sender,
        FileReservation reservation,
        String upload,
        Phase phase,
        Instant since,
        Optional<SealedDescriptor> descriptor,
        long attached,
        long revision) {
    private static final Duration IDLE_UPLOAD = Duration.ofDays(1);

    /** Shorter, because no later process resumes the upload of a job. */
    private static final Duration IDLE_HELD_UPLOAD = Duration.ofHours(1);

    /** The phases of a file, in their order. */
    enum Phase {
        UPLOADING,
        COMPLETE,
        /** Nobody can use it, and its chunks are still to be purged. */
        DELETED,
        /** The record stays for a while, so that every node learns of the deletion. */
        FREED
    }

    FileRecord {
        since = since.truncatedTo(ChronoUnit.MILLIS);
    }

    static FileRecord reserved(FileKey key, Endpoint sender, FileReservation reservation, Instant now, long revision) {
        return new FileRecord(
                key,
                sender,
                reservation,
                UUID.randomUUID().toString(),
                Phase.UPLOADING,
                now,
                Optional.empty(),
                0,
                revision);
    }

    /** Returns the size that a file counts as. Whole chunks count, which also limits the number of small files. */
    static long bytesOf(FileReservation reservation) {
        return (long) Math.max(1, reservation.chunks()) * FileReservation.PLAIN_BYTES;
    }

    long bytes() {
        return phase == Phase.FREED ? 0 : bytesOf(reservation);
    }

    boolean isComplete() {
        return phase == Phase.COMPLETE;
    }

    /** Returns whether it has not been deleted. After a jump of the clock, that lasts beyond its expiry. */
    boolean takesSpace() {
        return phase == Phase.UPLOADING || isComplete();
    }

    /** Returns whether it is neither deleted, expired nor abandoned. */
    boolean isLive(Instant now) {
        return switch (phase) {
            case UPLOADING -> !isOlderThan(reservation.isHeld() ? IDLE_HELD_UPLOAD : IDLE_UPLOAD, now);
            case COMPLETE ->
                reservation.keep().filter(keep -> isOlderThan(keep, now)).isEmpty();
            case DELETED, FREED -> false;
        };
    }

    boolean isOlderThan(Duration age, Instant now) {
        return !since.plus(age).isAfter(now);
    }

    /** Returns it in a phase, without its descriptor. */
    FileRecord in(Phase next, Instant time) {
        return new FileRecord(key, sender, reservation, upload, next, time, Optional.empty(), attached, revision);
    }

    FileRecord completed(SealedDescriptor given, Instant time) {
        return new FileRecord(
                key, sender, reservation, upload, Phase.COMPLETE, time, Optional.of(given), attached, revision);
    }

    FileRecord attachedAt(long position) {
        return new FileRecord(
                key, sender, reservation, upload, phase, since, descriptor, Math.max(attached, position), revision);
    }

    FileStatus status(List<ChunkRange> missing) {
        return new FileStatus(key.id(), sender, reservation, since, descriptor, missing);
    }

    byte[] encode() {
        return JsonWriter.object(json -> {
            json.field("room_id", key.room().value());
            status(List.of()).writeFields(json);
            json.field("upload", upload);
            json.field("phase", phase.name());
            json.field("attached", attached);
        });
    }

    static FileRecord decode(StreamRecord stored) {
        return decode(stored.data(), stored.sequence());
    }

    static FileRecord decode(byte[] data, long revision) {
        try {
            JsonObject json = JsonObject.parse(data);
            FileStatus status = FileStatus.fromJson(json);
            return new FileRecord(
                    new FileKey(new RoomId(json.requiredString("room_id")), status.id()),
                    status.sender(),
                    status.reservation(),
                    json.requiredString("upload"),
                    Phase.valueOf(json.requiredString("phase")),
                    status.storedAt(),
                    status.descriptor(),
                    json.requiredLong("attached"),
                    revision);
        } catch (MalformedException e) {
            throw new StreamUnavailableException("the record of a file is damaged: " + e.getMessage());
        }
    }
}
