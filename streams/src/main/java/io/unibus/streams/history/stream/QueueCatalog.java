package io.unibus.streams.history.stream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The one record that says which checkpoints a queue has, and how far its log may be purged. Nodes change it by compare-and-set,
 * and delete only what a stored catalog has given up. So a deletion is right however late it arrives.
 *
 * @param base the position up to which the pinned frames were copied from the log; it never falls
 * @param checkpoints by ascending position, from {@code base} on
 * @param uploads those that are not complete
 * @param holds the exports that are copying the queue; no kept frame is freed meanwhile
 */
public record QueueCatalog(long base, List<Checkpoint> checkpoints, List<Upload> uploads, Map<String, Hold> holds) {
    public static final QueueCatalog EMPTY = new QueueCatalog(0, List.of(), List.of(), Map.of());
    public static final Duration HOLD_LIFETIME = Duration.ofSeconds(5);

    /**
     * A complete upload.
     *
     * @param frameTime when the log stored the frame at its position
     * @param span the number of cuts since the checkpoint before it, which measures the effort of a replay
     */
    public record Checkpoint(
            StoredCheckpoint name, CheckpointUpload upload, String frameDigest, Instant frameTime, long span) {
        public long position() {
            return name.position();
        }

        public Checkpoint widenedBy(long cuts) {
            return new Checkpoint(name, upload, frameDigest, frameTime, span + cuts);
        }

        private void writeFields(JsonWriter json) {
            json.field("name", name.name());
            writeUpload(upload, json);
            json.field("frame_digest", frameDigest);
            json.field("frame_time", frameTime);
            json.field("span", span);
        }

        private static Checkpoint fromJson(JsonObject json) {
            return new Checkpoint(
                    StoredCheckpoint.parse(json.requiredString("name")),
                    readUpload(json),
                    json.requiredString("frame_digest"),
                    json.requiredInstant("frame_time"),
                    json.requiredLong("span"));
        }
    }

    /** @param parts the number of parts that may be stored so far */
    public record Upload(CheckpointUpload upload, Endpoint uploader, long parts, Instant activeAt) {
        public long bytes() {
            return Math.min(upload.size(), parts * CheckpointUpload.PART_BYTES);
        }

        private void writeFields(JsonWriter json) {
            writeUpload(upload, json);
            json.field("uploader", uploader.nkey());
            json.field("parts", parts);
            json.field("active_at", activeAt);
        }

        private static Upload fromJson(JsonObject json) {
            return new Upload(
                    readUpload(json),
                    Endpoint.parse(json.requiredString("uploader")),
                    json.requiredLong("parts"),
                    json.requiredInstant("active_at"));
        }
    }

    /** @param copied the position up to which the export no longer needs the log */
    public record Hold(long copied, Instant activeAt) {}

    public QueueCatalog {
        checkpoints = List.copyOf(checkpoints);
        uploads = List.copyOf(uploads);
        holds = Map.copyOf(holds);
    }

    /** Returns the position of the newest checkpoint; 0 without one. */
    public long newest() {
        return checkpoints.isEmpty()
                ? 0
                : checkpoints.get(checkpoints.size() - 1).position();
    }

    public List<Checkpoint> at(long position) {
        return checkpoints.stream()
                .filter(checkpoint -> checkpoint.position() == position)
                .toList();
    }

    public Optional<Checkpoint> find(StoredCheckpoint name) {
        return checkpoints.stream()
                .filter(checkpoint -> checkpoint.name().equals(name))
                .findFirst();
    }

    public Optional<Checkpoint> completed(String upload) {
        return checkpoints.stream()
                .filter(checkpoint -> checkpoint.upload().id().equals(upload))
                .findFirst();
    }

    public Optional<Upload> pending(String upload) {
        return uploads.stream()
                .filter(pending -> pending.upload().id().equals(upload))
                .findFirst();
    }

    /** Returns the ids of the uploads whose parts must stay. */
    public Set<String> uploadIds() {
        return Stream.concat(
                        checkpoints.stream().map(Checkpoint::upload),
                        uploads.stream().map(Upload::upload))
                .map(CheckpointUpload::id)
                .collect(Collectors.toSet());
    }

    /** Returns the size of all parts. */
    public long bytes() {
        return checkpoints.stream()
                        .mapToLong(checkpoint -> checkpoint.upload().size())
                        .sum()
                + uploads.stream().mapToLong(Upload::bytes).sum();
    }

    public QueueCatalog withCheckpoints(List<Checkpoint> others) {
        return new QueueCatalog(base, others, uploads, holds);
    }

    public QueueCatalog withUpload(Upload upload) {
        List<Upload> all = new ArrayList<>(withoutUpload(upload.upload().id()).uploads());
        all.add(upload);
        return new QueueCatalog(base, checkpoints, all, holds);
    }

    public QueueCatalog withoutUpload(String id) {
        return new QueueCatalog(
                base,
                checkpoints,
                uploads.stream()
                        .filter(pending -> !pending.upload().id().equals(id))
                        .toList(),
                holds);
    }

    public QueueCatalog trimmedTo(long position) {
        return new QueueCatalog(
                position,
                checkpoints.stream()
                        .filter(checkpoint -> checkpoint.position() >= position)
                        .toList(),
                uploads,
                holds);
    }

    public QueueCatalog withHold(String id, Hold hold) {
        Map<String, Hold> all = new HashMap<>(holds);
        all.put(id, hold);
        return new QueueCatalog(base, checkpoints, uploads, all);
    }

    public QueueCatalog withoutHold(String id) {
        Map<String, Hold> others = new HashMap<>(holds);
        others.remove(id);
        return new QueueCatalog(base, checkpoints, uploads, others);
    }

    public QueueCatalog without(Set<Hold> endedHolds, Set<Upload> endedUploads) {
        Map<String, Hold> live = new HashMap<>(holds);
        live.values().removeAll(endedHolds);
        return new QueueCatalog(
                base,
                checkpoints,
                uploads.stream()
                        .filter(upload -> !endedUploads.contains(upload))
                        .toList(),
                live);
    }

    public byte[] encode() {
        return JsonWriter.object(json -> {
            json.field("base", base);
            json.array("checkpoints", checkpoints, Checkpoint::writeFields);
            json.array("uploads", uploads, Upload::writeFields);
            json.array("holds", holds.entrySet(), (hold, fields) -> {
                fields.field("id", hold.getKey());
                fields.field("copied", hold.getValue().copied());
                fields.field("active_at", hold.getValue().activeAt());
            });
        });
    }

    /** @throws StreamUnavailableException when the bytes are no catalog */
    public static QueueCatalog decode(byte[] bytes) {
        try {
            JsonObject json = JsonObject.parse(bytes);
            return new QueueCatalog(
                    json.requiredLong("base"),
                    json.objects("checkpoints").stream()
                            .map(Checkpoint::fromJson)
                            .toList(),
                    json.objects("uploads").stream().map(Upload::fromJson).toList(),
                    json.objects("holds").stream()
                            .collect(Collectors.toMap(
                                    hold -> hold.requiredString("id"),
                                    hold -> new Hold(hold.requiredLong("copied"), hold.requiredInstant("active_at")))));
        } catch (MalformedException e) {
            throw new StreamUnavailableException("the list of checkpoints is damaged: " + e.getMessage());
        }
    }

    private static void writeUpload(CheckpointUpload upload, JsonWriter json) {
        json.field("upload", upload.id());
        json.field("size", upload.size());
    }

    private static CheckpointUpload readUpload(JsonObject json) {
        return new CheckpointUpload(json.requiredString("upload"), Math.toIntExact(json.requiredLong("size")));
    }
}
