package io.unibus.streams.history.queue;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.protocol.internal.queue.ManifestHead;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueCatalog.Checkpoint;
import io.unibus.streams.history.stream.QueueCatalog.Upload;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The storage of a queue, for one request of a member. Each method throws {@link StreamUnavailableException} when the
 * servers do not answer in time.
 */
public final class QueueAccess {
    private final QueueAllowance space;
    private final QueueStream stream;
    private final QueueFrames frames;
    private final InstantSource clock;
    private final Deadline pageEnd;
    private final Runnable afterUpload;

    /** A part of a stored checkpoint. The bytes are not copied. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Part(CheckpointUpload upload, byte[] bytes) {}

    /** @param pageEnd after which no further frames are added to a page */
    QueueAccess(
            QueueAllowance space,
            QueueStream stream,
            QueueFrames frames,
            InstantSource clock,
            Deadline pageEnd,
            Runnable afterUpload) {
        this.space = space;
        this.stream = stream;
        this.frames = frames;
        this.clock = clock;
        this.pageEnd = pageEnd;
        this.afterUpload = afterUpload;
    }

    /** Returns the checkpoints after which the log has every frame, by ascending position. */
    public List<StoredCheckpoint> checkpoints() {
        QueueCatalog catalog = stream.catalog();
        requireLog(catalog);
        return catalog.checkpoints().stream().map(Checkpoint::name).toList();
    }

    /** @param positions ascending, and at least one */
    public FramePage frames(List<Long> positions) {
        FramePage page = frames.read(positions, pageEnd);
        if (page.firstGone(positions).isPresent()) {
            requireLog(stream.catalog());
        }
        return page;
    }

    /** Refuses a queue whose import is not complete. */
    private void requireLog(QueueCatalog catalog) {
        if (stream.log().range().last() < catalog.newest()) {
            throw new StreamUnavailableException("the log of a queue ends before its newest checkpoint");
        }
    }

    public Outcome<Part> read(StoredCheckpoint name, int part) {
        return read(name, part, Freshness.ANY)
                .or(() -> read(name, part, Freshness.CONFIRMED))
                .map(Outcome::done)
                .orElseGet(() -> Outcome.refused(new Rejection.CheckpointNotFound(name.position())));
    }

    private Optional<Part> read(StoredCheckpoint name, int part, Freshness freshness) {
        return stream.read(freshness)
                .catalog()
                .find(name)
                .map(Checkpoint::upload)
                .flatMap(
                        upload -> stream.find(QueueKeys.part(upload.id(), part)).map(bytes -> new Part(upload, bytes)));
    }

    /**
     * Stores a part. Parts come in their order, each may be repeated, and the last one makes the checkpoint visible.
     *
     * @throws MalformedException when the part does not fit the upload, or the upload does not begin with a manifest
     */
    public Outcome<CheckpointUpload> store(Endpoint uploader, CheckpointUpload upload, int part, byte[] bytes) {
        requireFitting(upload, part, bytes);
        Upload progress =
                new Upload(upload, uploader, part + 1L, clock.instant().truncatedTo(ChronoUnit.MILLIS));
        QueueCatalog catalog = update(present -> isNext(progress, present) ? space.admit(present, progress) : present);
        if (catalog.completed(upload.id())
                .filter(done -> done.name().uploader().equals(uploader))
                .isPresent()) {
            return Outcome.done(upload);
        }
        if (catalog.pending(upload.id())
                .filter(known -> isSame(known, progress) && known.parts() > part)
                .isEmpty()) {
            return Outcome.refused(new Rejection.UploadDropped());
        }
        stream.put(Map.of(QueueKeys.part(upload.id(), part), bytes));
        return part < upload.parts() - 1 ? Outcome.done(upload) : complete(uploader, upload);
    }

    private void requireFitting(CheckpointUpload upload, int part, byte[] bytes) {
        long most = space.sizes().uploadBytes();
        if (upload.size() > most) {
            throw new MalformedException("upload", "a checkpoint of this queue has at most " + most + " bytes");
        }
        if (part >= upload.parts() || bytes.length != upload.lengthOf(part)) {
            throw new MalformedException(
                    "part",
                    "each part has " + CheckpointUpload.PART_BYTES
                            + " bytes, and the last one has the rest of the size");
        }
    }

    private static boolean isNext(Upload progress, QueueCatalog catalog) {
        String id = progress.upload().id();
        return catalog.pending(id)
                .map(known -> isSame(known, progress) && known.parts() + 1 == progress.parts())
                .orElse(progress.parts() == 1 && catalog.completed(id).isEmpty());
    }

    private static boolean isSame(Upload one, Upload other) {
        return one.upload().equals(other.upload()) && one.uploader().equals(other.uploader());
    }

    private Outcome<CheckpointUpload> complete(Endpoint uploader, CheckpointUpload upload) {
        try {
            if (hasAllParts(upload)) {
                return publish(
                        uploader,
                        upload,
                        ManifestHead.read(
                                new UploadInput(stream, upload), space.sizes().manifestItems(), pin -> {}));
            }
        } catch (MalformedException e) {
            if (stream.catalog().pending(upload.id()).isPresent()) { // otherwise its parts were freed meanwhile
                throw e;
            }
        }
        return Outcome.refused(new Rejection.UploadDropped());
    }

    /** Replaces the time of a server whose clock may be wrong, by which the log would be trimmed too early or too late. */
    private Instant plausible(Instant stored) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        return Duration.between(stored, now).abs().compareTo(CatalogExpiry.UPLOAD_LIFETIME) > 0 ? now : stored;
    }

    private Outcome<CheckpointUpload> publish(Endpoint uploader, CheckpointUpload upload, ManifestHead head) {
        StoredCheckpoint name = new StoredCheckpoint(head.position(), head.digest(), uploader);
        Optional<Checkpoint> checked =
                frameTime(head).map(time -> new Checkpoint(name, upload, head.frameDigest(), plausible(time), 0));
        AtomicBoolean isAccepted = new AtomicBoolean();
        QueueCatalog catalog = update(present -> {
            QueueCatalog next = present.withoutUpload(upload.id());
            boolean isKnown = present.find(name).isPresent();
            boolean isNew = !isKnown
                    && checked.isPresent()
                    && head.position() >= present.base()
                    && present.pending(upload.id())
                            .filter(known -> known.parts() == upload.parts())
                            .isPresent();
            isAccepted.set(isKnown || isNew);
            return isNew ? space.add(next, checked.get()) : next;
        });
        afterUpload.run();
        if (isAccepted.get()) {
            return Outcome.done(upload);
        }
        return Outcome.refused(
                checked.isEmpty() || head.position() < catalog.base()
                        ? new Rejection.CheckpointStale(head.position())
                        : new Rejection.UploadDropped());
    }

    private boolean hasAllParts(CheckpointUpload upload) {
        Set<String> listed = new HashSet<>();
        if (upload.parts() > 1) {
            var unused = stream.list(QueueKeys.partsOf(upload.id()), listed::add);
        }
        return IntStream.range(0, upload.parts() - 1)
                .mapToObj(part -> QueueKeys.part(upload.id(), part))
                .allMatch(key -> listed.contains(key) || stream.find(key).isPresent());
    }

    /** Returns when the log stored the frame that a manifest names; empty if it has another frame there, or none. */
    private Optional<Instant> frameTime(ManifestHead head) {
        if (head.position() > stream.log().range().last()) {
            return Optional.empty();
        }
        return frames.logged(List.of(head.position())).frames().stream()
                .filter(frame ->
                        HexFormat.of().formatHex(Sha256Digest.of(frame.data())).equals(head.frameDigest()))
                .map(StreamRecord::time)
                .findFirst()
                .or(() -> stream.catalog().at(head.position()).stream() // the frame of the base is purged
                        .filter(rival -> rival.frameDigest().equals(head.frameDigest()))
                        .map(Checkpoint::frameTime)
                        .findFirst());
    }

    /** Changes the catalog and frees what that drops, so that fast uploads cannot outrun the freeing. */
    private QueueCatalog update(UnaryOperator<QueueCatalog> change) {
        Set<String> earlier = new HashSet<>();
        QueueCatalog catalog = stream.update(present -> {
            earlier.addAll(present.uploadIds());
            return change.apply(present);
        });
        if (!catalog.uploadIds().containsAll(earlier)) {
            stream.freeParts(catalog);
        }
        return catalog;
    }
}
