package io.unibus.streams.history.queue;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueCatalog.Checkpoint;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.history.stream.QueueStream.LogState;
import io.unibus.streams.history.stream.QueueStream.Versioned;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass that frees the space of a queue. It trims the log from checkpoint to checkpoint: it copies the pinned frames, raises the
 * base in the {@link QueueCatalog}, and purges the log up to the base. Any number of nodes may do so at once, and may stop or pause
 * between any two requests. Used by one thread, once.
 */
final class QueueTrim {
    private static final Logger log = LoggerFactory.getLogger(QueueTrim.class);

    /** Ends a pass, so that other queues get their turn. */
    private static final int MAX_STEPS = 2 * QueueAllowance.MAX_CHECKPOINTS;

    private static final int MAX_FILTERS = 1_024;

    private final RoomId room;
    private final Duration maxAge;
    private final QueueAllowance space;
    private final QueueStream stream;
    private final QueueFrames frames;
    private final LossVerdicts losses;
    private final InstantSource clock;

    private List<Checkpoint> pinning = List.of();
    private PinSet pins = new PinSet(0);

    /** The pins whose frames this pass has copied, from the base through {@link #copiedThrough}. */
    private PinSet copied = pins;

    private long copiedThrough;
    private boolean hasBegun;

    QueueTrim(
            RoomId room,
            HistoryPolicy policy,
            QueueStream stream,
            QueueFrames frames,
            LossVerdicts losses,
            InstantSource clock) {
        this.room = room;
        this.maxAge = policy.maxAge();
        this.space = QueueAllowance.of(policy);
        this.stream = stream;
        this.frames = frames;
        this.losses = losses;
        this.clock = clock;
    }

    /** Does what is due. It writes nothing if nothing is. Returns whether an export may have held it back. */
    boolean run(CatalogExpiry expiry) {
        QueueCatalog catalog = stream.read(Freshness.ANY).catalog();
        UnaryOperator<QueueCatalog> expire = expiry.changeFor(catalog);
        if (!expire.apply(catalog).equals(catalog)) {
            catalog = stream.update(expire);
        }
        if (!losses.isBeingRepaired(room)) { // a damaged replica may show an old catalog
            stream.freeParts(catalog);
        }
        if (nextBase(catalog).isPresent()) {
            trim();
        }
        return !catalog.holds().isEmpty();
    }

    private void trim() {
        freeFrames();
        for (int steps = 0; steps < MAX_STEPS && step(); steps++) {
            hasBegun = true;
        }
        stream.freeParts(stream.catalog());
    }

    /** Tries to raise the base to the next checkpoint. Returns false if that is not due. */
    private boolean step() {
        Versioned present = stream.read(Freshness.CONFIRMED);
        QueueCatalog catalog = present.catalog();
        Optional<Long> base = nextBase(catalog);
        if (base.isEmpty()) {
            return false;
        }
        requireReadableNewest(catalog);
        long lost = copyPinned(catalog, base.get());
        if (lost > 0 && stream.catalog().base() == catalog.base()) {
            losses.confirmLoss(room, stream); // or the purge would take them from the replicas that have them
        }
        if (stream.replace(present.revision(), catalog.trimmedTo(base.get()))) {
            if (lost > 0) {
                log.error(
                        "the log of queue {} has lost {} frames that its jobs need: check the disk, and restore a snapshot",
                        room,
                        lost);
            }
            stream.purgeLog(base.get());
        }
        return true;
    }

    /** Keeps the log while readers need it in place of a checkpoint that has lost a part. */
    private void requireReadableNewest(QueueCatalog catalog) {
        if (losses.hasLossInSecondStream(room)
                && catalog.at(catalog.newest()).stream().map(Checkpoint::upload).noneMatch(this::hasAllParts)) {
            throw new StreamUnavailableException("its newest checkpoint is damaged");
        }
    }

    private boolean hasAllParts(CheckpointUpload upload) {
        return IntStream.range(0, upload.parts())
                .allMatch(part -> stream.find(QueueKeys.part(upload.id(), part)).isPresent());
    }

    /** Completes a purge that a node has left undone, and returns the position to trim to next. */
    private Optional<Long> nextBase(QueueCatalog catalog) {
        LogState state = stream.log();
        if (state.range().last() < catalog.newest()) { // an import is writing the log
            return Optional.empty();
        }
        if (state.range().first() <= catalog.base()) {
            stream.purgeLog(catalog.base());
            state = stream.log();
        }
        long eighths = state.bytes() * 8 / space.sizes().logBytes();
        Instant oldest = clock.instant().minus(maxAge);
        // Once begun, it frees a little more than it must. Readers that lag need the frames before the newest
        // checkpoint.
        return catalog.checkpoints().stream()
                .filter(next -> next.position() > catalog.base())
                .filter(next -> catalog.holds().values().stream().allMatch(hold -> hold.copied() >= next.position()))
                .findFirst()
                .filter(next -> eighths >= (hasBegun && next.position() < catalog.newest() ? 5 : 6)
                        || next.frameTime().isBefore(oldest))
                .map(Checkpoint::position);
    }

    private PinSet pinsOf(QueueCatalog catalog) {
        List<Checkpoint> newest = catalog.at(catalog.newest());
        if (!newest.equals(pinning)) {
            pins = PinSet.ofNewest(catalog, stream);
            pinning = newest;
        }
        return pins;
    }

    /** Deletes the kept frames that are not pinned. It lists them first, so that a late purge spares all later copies. */
    private void freeFrames() {
        LongStream.Builder kept = LongStream.builder();
        long through = stream.list(QueueKeys.ALL_FRAMES, key -> kept.add(QueueKeys.positionOf(key)));
        QueueCatalog catalog = stream.catalog();
        if (!catalog.holds().isEmpty()) {
            return;
        }
        PinSet needed = pinsOf(catalog);
        Set<String> filters = new LinkedHashSet<>();
        kept.build().sorted().forEachOrdered(position -> {
            Optional<String> filter = QueueKeys.filterToFree(position, needed::frees);
            if (filter.isPresent() && filters.add(filter.get()) && filters.size() == MAX_FILTERS) {
                stream.purge(filters, through);
                filters.clear();
            }
        });
        stream.purge(filters, through);
    }

    /**
     * Copies the pinned frames from the base through a position. Returns how many the log lacks. They are lost only if the catalog
     * has not changed meanwhile: otherwise another node may have moved them.
     */
    private long copyPinned(QueueCatalog catalog, long through) {
        PinSet needed = pinsOf(catalog);
        long lost = 0;
        long after = catalog.base();
        while (true) {
            List<Long> next = needed.next(after, through, FramePage.MAX_POSITIONS);
            if (next.isEmpty()) {
                break;
            }
            after = next.get(next.size() - 1);
            lost += copy(next.stream()
                    .filter(pin -> pin > copiedThrough || !copied.contains(pin))
                    .toList());
            if (lost > 0 && stream.catalog().base() > catalog.base()) {
                break;
            }
        }
        copied = needed;
        copiedThrough = lost == 0 ? through : 0;
        return lost;
    }

    /** Copies frames, and returns how many the log lacks. */
    private long copy(List<Long> positions) {
        long lacking = positions.size();
        Map<String, byte[]> values = new LinkedHashMap<>();
        long bytes = 0;
        for (List<Long> rest = positions; !rest.isEmpty(); ) {
            FramePage page = frames.logged(rest);
            page.frames().forEach(frame -> values.put(QueueKeys.frame(frame.sequence()), frame.data()));
            lacking -= page.frames().size();
            bytes += page.bytes();
            rest = page.rest(rest);
            if (rest.isEmpty() || bytes >= QueueStream.PAGE_BYTES) {
                requireSpace();
                stream.put(values);
                values.clear();
                bytes = 0;
            }
        }
        return lacking;
    }

    private void requireSpace() {
        if (isWithinSpace(stream.read(Freshness.ANY).catalog())) {
            return;
        }
        QueueCatalog catalog = stream.catalog();
        stream.freeParts(catalog);
        freeFrames();
        if (!isWithinSpace(catalog)) {
            throw new StreamUnavailableException("its newest checkpoint pins more frames than the queue's size allows");
        }
    }

    private boolean isWithinSpace(QueueCatalog catalog) {
        // An export delays the freeing, which must not stall the writers.
        return !catalog.holds().isEmpty()
                || stream.bytes() - catalog.bytes() <= space.sizes().keptFrameBytes();
    }
}
