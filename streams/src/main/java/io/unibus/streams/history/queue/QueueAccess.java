package io.unibus.streams.history.queue;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.protocol.internal.queue.ManifestHead;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.stream.HistoryRange;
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
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The storage of a queue, for one request of a member. Each method throws {@link StreamUnavailableException} when the
 * servers do not answer in time.
 */
public final class QueueAccess {
    private final RoomId room;
    private final QueueAllowance space;
    private final QueueStream stream;
    private final QueueFrames frames;
    private final LossVerdicts losses;
    private final InstantSource clock;
    private final Deadline pageEnd;
    private final Runnable afterUpload;

    /** A part of a stored checkpoint. The bytes are not copied. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Part(CheckpointUpload upload, byte[] bytes) {}

    /** @param pageEnd after which no further frames are added to a page */
    QueueAccess(
            RoomId room,
            QueueAllowance space,
            QueueStream stream,
            QueueFrames frames,
            LossVerdicts losses,
            InstantSource clock,
            Deadline pageEnd,
            Runnable afterUpload) {
        this.room = room;
        this.losses = losses;
        this.space = space;
        this.stream = stream;
        this.frames = frames;
        this.clock = clock;
        this.pageEnd = pageEnd;
        this.afterUpload = afterUpload;
    }

    /**
     * Returns the checkpoints after which the log has every frame, by ascending position.
     *
     * @throws QueueDamagedException when it is known that the log does not continue the newest
     */
    public List<StoredCheckpoint> checkpoints() {
        QueueCatalog catalog = stream.catalog();
        HistoryRange log = stream.log().range();
        requireImported(log, catalog);
        if (isCutOff(log, catalog)) {
            losses.confirmLoss(room, stream);
            throw new QueueDamagedException(room, "it has lost the beginning of its log, or its list of checkpoints");
        }
        if (log.last() < catalog.newest() || hasLostFrameAfter(catalog.newest())) {
            throw new QueueDamagedException(room, "its log has lost frames after its newest checkpoint");
        }
        return catalog.checkpoints().stream().map(Checkpoint::name).toList();
    }

    /**
     * Returns the checkpoints that a damaged queue still has, by ascending position.
     *
     * @param caller stands for an uploader that only a lost catalog knew
     */
    public List<StoredCheckpoint> remainingCheckpoints(Endpoint caller) {
        QueueCatalog catalog = stream.catalog();
        HistoryRange log = stream.log().range();
        requireImported(log, catalog);
        return Stream.concat(
                        catalog.checkpoints().stream().map(Checkpoint::name),
                        strays(log, catalog).stream()
                                .map(stray -> new StoredCheckpoint(
                                        stray.head().position(), stray.head().digest(), caller)))
                .distinct()
                .sorted(Comparator.comparingLong(StoredCheckpoint::position))
                .toList();
    }

    private List<StrayCheckpoint> strays(HistoryRange log, QueueCatalog catalog) {
        if (!isCutOff(log, catalog)) {
            return List.of();
        }
        losses.confirmLoss(room, stream);
        return StrayCheckpoint.findAll(catalog, stream);
    }

    /** Returns whether the catalog is lost, or names no checkpoint that reaches the log. */
    private boolean isCutOff(HistoryRange log, QueueCatalog catalog) {
        if (log.first() > catalog.newest() + 1) {
            return log.first() > stream.catalog().newest() + 1; // unless a trim has followed the given catalog
        }
        return catalog.equals(QueueCatalog.EMPTY) && stream.hasLostCatalog();
    }

    private boolean hasLostFrameAfter(long position) {
        return losses.lossOfLog(room)
                .filter(loss -> (loss.isTotal() && !loss.isAccepted())
                        || (loss.first() > position && loss.last() >= loss.first()))
                .isPresent();
    }

    /** Refuses a queue whose import is not complete. */
    private void requireImported(HistoryRange log, QueueCatalog catalog) {
        if (log.last() < catalog.newest() && losses.lossOfLog(room).isEmpty()) {
            throw new StreamUnavailableException("the log of a queue ends before its newest checkpoint");
        }
    }

    /** @param positions ascending, and at least one */
    public FramePage frames(List<Long> positions) {
        FramePage page = frames.read(positions, pageEnd);
        List<Long> gone = page.gone(positions);
        if (!gone.isEmpty()) {
            QueueCatalog catalog = stream.catalog();
            requireImported(stream.log().range(), catalog);
            if (gone.get(gone.size() - 1) > catalog.base() || mayPinAny(catalog, gone)) {
                losses.confirmLoss(room, stream);
            }
        }
        return page;
    }

    /** Tells a kept frame that is missing from one that a trim has dropped. */
    private boolean mayPinAny(QueueCatalog catalog, List<Long> positions) {
        try {
            return positions.stream().anyMatch(PinSet.ofNewest(catalog, stream)::contains);
        } catch (StreamUnavailableException e) { // a newer checkpoint has displaced it, or it is damaged
            return losses.isBeingRepaired(room);
        }
    }

    /** @throws QueueDamagedException when the checkpoint is listed, but has lost the part */
    public Outcome<Part> read(StoredCheckpoint name, int part) {
        return uploadOf(name, Freshness.ANY)
                .flatMap(upload -> read(upload, part))
                .or(() -> readConfirmed(name, part))
                .map(Outcome::done)
                .orElseGet(() -> Outcome.refused(new Rejection.CheckpointNotFound(name.position())));
    }

    private Optional<Part> readConfirmed(StoredCheckpoint name, int part) {
        QueueCatalog catalog = stream.catalog();
        Optional<CheckpointUpload> listed = catalog.find(name).map(Checkpoint::upload);
        Optional<CheckpointUpload> upload = listed.or(() -> strays(stream.log().range(), catalog).stream()
                        .filter(stray -> stray.head().digest().equals(name.digest()))
                        .map(StrayCheckpoint::upload)
                        .max(Comparator.comparingInt(CheckpointUpload::size)))
                .filter(known -> part < known.parts());
        Optional<Part> found = upload.flatMap(known -> read(known, part));
        // A checkpoint leaves the catalog before its parts are freed.
        if (upload.isPresent()
                && found.isEmpty()
                && uploadOf(name, Freshness.CONFIRMED).equals(listed)) {
            losses.confirmLoss(room, stream);
            throw new QueueDamagedException(room, "it has lost its checkpoint at position " + name.position());
        }
        return found;
    }

    private Optional<CheckpointUpload> uploadOf(StoredCheckpoint name, Freshness freshness) {
        return stream.read(freshness).catalog().find(name).map(Checkpoint::upload);
    }

    private Optional<Part> read(CheckpointUpload upload, int part) {
        return stream.find(QueueKeys.part(upload.id(), part)).map(bytes -> new Part(upload, bytes));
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
            stream.list(QueueKeys.partsOf(upload.id()), listed::add);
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
