package io.unibus.streams.history.queue;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.protocol.internal.queue.CheckpointManifest;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.store.Outcome;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.SimulatedTime;
import io.unibus.streams.history.ToldDamage;
import io.unibus.streams.history.stream.HistoryReader;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Three keepers that trim one queue, while members append, upload checkpoints and read, and an export holds it. The invariants of the
 * package are checked after each write. Once the faults have ended, the log must take new frames, and all that is not needed must go.
 */
final class TrimScenario {
    private static final RoomId ROOM = new RoomId("queue");
    private static final HistoryPolicy POLICY = new HistoryPolicy(Duration.ofHours(1), 4L << 20);
    private static final QueueAllowance SPACE = QueueAllowance.of(POLICY);
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final int FRAMES_PER_CUT = 4;

    private final ToldDamage damage = new ToldDamage();
    private final SimulatedTime time;
    private final long frameBytes;
    private final SimulatedStreams streams;
    private final QueueFrames frames;

    /** For each position, the frames of the jobs that are open there. */
    private final List<List<Long>> pins = new ArrayList<>(List.of(List.of()));

    private long lastToAppend = Long.MAX_VALUE;
    private Duration skipped = Duration.ZERO;
    private int uploads;

    TrimScenario(SimulatedTime time) {
        this.time = time;
        this.frameBytes = time.oneOf(List.of(128L << 10, 256L << 10, 512L << 10));
        this.streams = new SimulatedStreams(time, frameBytes, this::checkInvariants);
        this.frames =
                new QueueFrames(ROOM, streams, streams.logs(), new HistoryReader(streams.logs(), time::nanos, TIMEOUT));
    }

    void play() {
        time.repeat(200, this::append);
        for (int node = 0; node < 3; node++) {
            InstantSource clock = InstantSource.offset(this::now, Duration.ofMillis(time.below(2_000) - 1_000L));
            CatalogExpiry expiry = new CatalogExpiry(() -> time.nanos() + skipped.toNanos());
            repeat(
                    "keeper" + node,
                    1_500,
                    () -> new QueueTrim(ROOM, POLICY, streams, frames, new LossVerdicts(damage, time::nanos), clock)
                            .run(expiry));
            Endpoint member = Endpoint.ofPublicKey(Sha256Digest.of(new byte[node]));
            repeat("member" + node, 2_000, () -> checkpoint(member));
        }
        repeat("reader", 1_000, this::read);
        repeat("export", 15_000, this::export);
        time.runFor(40_000);
        time.endFaults();
        time.runFor(SimulatedStreams.LONGEST_DELAY_MILLIS);

        lastToAppend = lastCut() + SPACE.sizes().logBytes() / frameBytes + FRAMES_PER_CUT;
        for (int seconds = 0; streams.storedCatalog().newest() < lastToAppend; seconds++) {
            time.check(seconds < 60, "the log stays full");
            time.runFor(1_000);
        }
        time.runFor(5_000);
        checkAllIsFreedByAge();
        time.check(damage.suspected.isEmpty(), "a read of whole streams has looked wrong");
    }

    /** Adds one more cut, since kept frames are freed only by a pass that has something to trim. */
    private void checkAllIsFreedByAge() {
        lastToAppend += FRAMES_PER_CUT;
        time.runFor(5_000);
        skipped = POLICY.maxAge().multipliedBy(2);
        time.runFor(8_000);
        QueueCatalog catalog = streams.storedCatalog();
        SimulatedStreams.Replica left = streams.leader();
        List<Long> kept = left.keys(QueueKeys.ALL_FRAMES).stream()
                .map(QueueKeys::positionOf)
                .sorted()
                .toList();
        time.check(left.log().first() == lastToAppend + 1, "the log keeps old frames: %s", left.log());
        time.check(
                kept.equals(pinsAt(lastToAppend)),
                "the frames %s are kept for the pins %s",
                kept,
                pinsAt(lastToAppend));
        time.check(catalog.uploads().isEmpty() && catalog.holds().isEmpty(), "uploads or holds stay: %s", catalog);
        time.check(partsOf(catalog).containsAll(left.keys(QueueKeys.ALL_PARTS)), "parts of no checkpoint stay");
    }

    private void checkInvariants() {
        QueueCatalog catalog = streams.storedCatalog();
        time.check(catalog.base() == 0 || !catalog.at(catalog.base()).isEmpty(), "the base has no checkpoint");
        time.check(streams.leader().values().keySet().containsAll(partsOf(catalog)), "a checkpoint lacks a part");
        checkFrames("the queue", catalog, catalog.base());
    }

    private void checkFrames(String user, QueueCatalog catalog, long logAfter) {
        time.check(streams.leader().log().first() <= logAfter + 1, "%s lacks the log after %d", user, logAfter);
        for (long pin : pinsAt(catalog.newest())) {
            StreamRecord kept = streams.leader().values().get(QueueKeys.frame(pin));
            boolean isKept = kept != null && Arrays.equals(kept.data(), SimulatedStreams.frame(pin));
            time.check(pin > catalog.base() || isKept, "%s lacks the pinned frame %d", user, pin);
        }
    }

    private void repeat(String name, int maxPause, Runnable work) {
        time.repeatInThread(name, maxPause, () -> {
            try {
                work.run();
            } catch (StreamUnavailableException e) {
                time.note(name + " fails: " + e.getMessage());
            }
        });
    }

    /** Appends a frame that may end one job and begin another, unless the log is full. */
    private void append() {
        long last = streams.leader().log().last();
        if (last < lastToAppend
                && streams.bytesOf(streams.leader().log()) < SPACE.sizes().logBytes()) {
            List<Long> open = new ArrayList<>(pinsAt(last));
            if (!open.isEmpty() && time.below(3) == 0) {
                open.remove(time.below(open.size()));
            }
            if (time.below(100) == 0) { // frees whole ranges
                open.clear();
            }
            long position = streams.append();
            if (open.size() < POLICY.maxBytes() / frameBytes && time.below(3) > 0) {
                open.add(position);
            }
            pins.add(open);
        }
    }

    /** Uploads the last cut, or an earlier one as a slow member does. A false rival without pins may follow. */
    private void checkpoint(Endpoint member) {
        long cut = lastCut() - (time.fault(4) ? (long) FRAMES_PER_CUT * time.below(10) : 0);
        boolean isDue = cut > streams.storedCatalog().newest() || (cut > 0 && time.fault(2));
        if (isDue && upload(member, cut, pinsAt(cut)) && time.fault(5)) {
            upload(member, cut, List.of());
        }
    }

    private boolean upload(Endpoint member, long cut, List<Long> pinned) {
        String digest = HexFormat.of().formatHex(Sha256Digest.of(SimulatedStreams.frame(cut)));
        byte[] manifest = new CheckpointManifest(cut, digest, digest, pinned, List.of()).encode();
        int size = time.below(10) == 0 ? CheckpointUpload.PART_BYTES + 1 : manifest.length;
        CheckpointUpload upload = new CheckpointUpload("%032x".formatted(uploads++), size);
        return IntStream.range(0, upload.parts())
                .allMatch(part -> storePart(member, upload, part, Arrays.copyOf(manifest, upload.lengthOf(part))));
    }

    private boolean storePart(Endpoint member, CheckpointUpload upload, int part, byte[] bytes) {
        try {
            return access().store(member, upload, part, bytes) instanceof Outcome.Done;
        } catch (StreamUnavailableException e) {
            return time.fault(2) && storePart(member, upload, part, bytes);
        }
    }

    /** Reads the frames of the open jobs. A frame may be gone only if its job has ended meanwhile. */
    private void read() {
        List<Long> wanted = pinsAt(lastCut());
        if (time.hasFaults() && !wanted.isEmpty()) {
            FramePage page = access().frames(wanted);
            page.firstGone(wanted.stream().filter(pinsAt(lastCut())::contains).toList())
                    .ifPresent(pin -> time.check(false, "a reader misses the pinned frame %d", pin));
        }
    }

    /** Moves a hold through the log. Until it lapses, all that the export has not copied must stay. */
    private void export() {
        if (!time.hasFaults()) {
            return;
        }
        String id = "export" + time.millis();
        QueueCatalog taken = streams.update(catalog -> catalog.withHold(id, new QueueCatalog.Hold(0, now())));
        for (long copied = taken.base(); time.hasFaults() && time.below(6) > 0; copied += time.below(20)) {
            QueueCatalog.Hold hold = new QueueCatalog.Hold(copied, now());
            var unused =
                    streams.update(catalog -> catalog.holds().containsKey(id) ? catalog.withHold(id, hold) : catalog);
            time.sleep(time.below(2_000));
            if (streams.storedCatalog().holds().containsKey(id)) {
                checkFrames("an export", taken, copied);
            }
        }
        streams.update(catalog -> catalog.withoutHold(id));
    }

    private QueueAccess access() {
        return new QueueAccess(
                ROOM,
                SPACE,
                streams,
                frames,
                new LossVerdicts(damage, time::nanos),
                this::now,
                Deadline.in(TIMEOUT, time::nanos),
                () -> {});
    }

    private Instant now() {
        return Instant.ofEpochMilli(time.millis()).plus(skipped);
    }

    private long lastCut() {
        return streams.leader().log().last() / FRAMES_PER_CUT * FRAMES_PER_CUT;
    }

    private List<Long> pinsAt(long position) {
        return pins.get((int) position);
    }

    private static List<String> partsOf(QueueCatalog catalog) {
        return catalog.checkpoints().stream()
                .map(QueueCatalog.Checkpoint::upload)
                .flatMap(upload ->
                        IntStream.range(0, upload.parts()).mapToObj(part -> QueueKeys.part(upload.id(), part)))
                .toList();
    }
}
