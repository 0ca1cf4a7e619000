package io.unibus.node.disk;

import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.LogLine;
import io.unibus.embeddednats.LogListener;
import io.unibus.embeddednats.ServerTrouble;
import io.unibus.embeddednats.StoreListener;
import io.unibus.embeddednats.internal.BlockScan;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReadListener;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.embeddednats.internal.StopRecord;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.protocol.RoomId;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.stream.StreamNames;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the server's store between two children: it records the files at each end, checks them before each start, and has the
 * {@link ReplicaMover} deal with the damaged ones. Thread-safe.
 */
public final class StoreGuard implements StoreListener, LogListener {
    private static final Logger log = LoggerFactory.getLogger(StoreGuard.class);

    /** Says why a node does not vouch for its replicas while {@link #hasWriteFailed}. */
    public static final String UNCOUNTED = "the records cannot be counted, since nats-server has failed to write";

    /** After this time, the state of the other nodes on which an approval rests is too old. */
    private static final Duration APPROVAL_LIFETIME = Duration.ofSeconds(30);

    private final Path store;
    private final DamageFile damage;
    private final SetAsideArea setAside;
    private final Optional<StreamInventory> inventory;
    private final AtomicBoolean isChecked = new AtomicBoolean();
    private final AtomicLong findings = new AtomicLong();
    private final AtomicLong repairs = new AtomicLong();
    private volatile Optional<Approval> approval = Optional.empty();
    private volatile boolean hasWriteFailed;

    /** Tells whether a room was deleted; empty until the store is open. */
    private volatile Optional<Predicate<RoomId>> deletedRooms = Optional.empty();

    private final Set<String> foundSinceStart = ConcurrentHashMap.newKeySet();
    private volatile Optional<ToIntFunction<String>> imperfectOthers = Optional.empty();
    private volatile boolean hasStuckStream;
    private final Set<BadRecordLine> badRecords = ConcurrentHashMap.newKeySet();

    private record Approval(Set<String> streams, boolean isBack, Deadline end) {}

    public StoreGuard(Path dataDir, InstantSource clock) {
        this(dataDir, clock, false, true);
    }

    /** @param isAlone whether no other node has copies of the streams */
    public StoreGuard(Path dataDir, InstantSource clock, boolean keepsOriginals, boolean isAlone) {
        this.store = dataDir.resolve("jetstream");
        this.damage = new DamageFile(store, clock);
        this.inventory = isAlone ? Optional.of(new StreamInventory(store)) : Optional.empty();
        this.setAside = new SetAsideArea(store, keepsOriginals);
    }

    public Path store() {
        return store;
    }

    public DamageFile damage() {
        return damage;
    }

    public SetAsideArea setAside() {
        return setAside;
    }

    /** Records faults of a stream, and logs them if they are new. */
    public void found(String stream, List<FileFault> faults) {
        if (damage.add(stream, faults)) {
            findings.incrementAndGet();
            if (!stream.equals(DamageEntry.DATABASE)) {
                foundSinceStart.add(stream);
            }
            log.error(
                    "{} is damaged on this node's disk: {}. To do: see `unibus status`",
                    stream,
                    faults.get(0).text());
            damage.save();
        }
    }

    /** Records the damage of the first folder with a {@linkplain ReplicaFolder#hasRunawaySequence runaway sequence}, and returns whether one has. */
    public boolean findRunawaySequence() throws IOException, InterruptedException {
        for (ReplicaFolder folder : ReplicaFolder.in(store)) {
            if (folder.hasRunawaySequence()) {
                BlockScan scan = folder.scan(Map.of(), ReadListener.NONE);
                found(
                        folder.stream(),
                        StreamKinds.ofStream(folder, StreamKinds.faultsOf(folder, scan, 1, scan.highest() + 1)));
                return true;
            }
        }
        return false;
    }

    /** Records what the present child has cut off a block. Until its restart, it may use those sequences again. */
    public void foundTruncation(String stream, List<FileFault> faults) {
        found(stream, faults);
        if (!faults.isEmpty()) {
            foundStuckStream();
        }
    }

    /** Notes that the present child can no longer write a stream as it should. */
    public void foundStuckStream() {
        hasStuckStream = true;
    }

    public boolean hasStuckStream() {
        return hasStuckStream;
    }

    /** Returns whether damage to a stream was found while the present child ran. */
    public boolean hasFoundDamageSinceStart() {
        return !foundSinceStart.isEmpty();
    }

    public boolean hasFoundSinceStart(String stream) {
        return foundSinceStart.contains(stream);
    }

    /** Returns how often this process has found damage. */
    public long findings() {
        return findings.get();
    }

    /** Returns how many replicas this process has set aside. */
    public long repairs() {
        return repairs.get();
    }

    /**
     * Reads what earlier runs have found.
     *
     * @throws FatalException when that is unreadable
     */
    public void load() {
        damage.load();
        inventory.ifPresent(StreamInventory::load);
    }

    /**
     * Checks the store for the next child, unless that was done already. The caller holds the lock of the data directory.
     *
     * @throws IOException when a file could not be checked, so that no child may start; the message says what to do
     */
    public void checkBeforeStart() throws IOException {
        if (isChecked.get()) {
            return;
        }
        load();
        try {
            StoppedCheck check = StoppedCheck.of(store);
            List<ReplicaFolder> folders = ReplicaFolder.in(store);
            forgetAllBut(folders);
            for (DamageEntry entry : damage.entries()) {
                new ReplicaMover(store, damage, setAside).noticePutBack(entry, check);
            }
            for (ReplicaFolder folder : folders) {
                found(folder.stream(), check.beforeStart(folder));
            }
            if (inventory.isPresent()) {
                inventory.get().addStopped();
                findLostStreams(stream -> true);
            }
            check.vanishedReplicas(folders).forEach(this::foundVanished);
            isChecked.set(true);
        } catch (IOException e) {
            throw new IOException(
                    "the files in " + store + " cannot be checked (" + e + "), so nats-server is not started on them."
                            + " To do: check the disk, and the owner and mode of those files, and start the node again",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the check of the files in " + store + " was interrupted");
        }
    }

    /** Treats a replica without a folder as one that was set aside: the server copies it, unless the others have lost theirs too. */
    private void foundVanished(String stream) {
        if (setAside.copiesOf(stream).isEmpty()) {
            damage.find(stream).ifPresent(damage::remove);
            found(stream, List.of(DamageEntry.GONE));
            damage.change(stream, Phase.COPYING);
        }
    }

    /** Records the streams that were lost before the first child started. Call it before anything creates streams. */
    public void findLostAtStart(Predicate<RoomId> isDeleted) throws IOException {
        deletedRooms = Optional.of(isDeleted);
        findLostStreams(stream -> true).forEach(foundSinceStart::remove); // no restart is needed for them
    }

    /**
     * Notes the streams that exist, and records the loss of those that no longer do although their rooms do. Returns the lost ones.
     *
     * @param isExpected whether an absent stream should have its folder now
     */
    public List<String> findLostStreams(Predicate<String> isExpected) throws IOException {
        if (inventory.isEmpty()) {
            return List.of();
        }
        List<String> lost = new ArrayList<>();
        for (String stream : inventory.get().findAbsent()) {
            if (isOfDeletedRoom(stream)) {
                inventory.get().remove(stream);
            } else if (deletedRooms.isPresent()
                    && isExpected.test(stream)
                    && ReplicaFolder.of(stream, store).isEmpty()) {
                damage.find(stream).ifPresent(damage::remove); // its ranges and its acceptance were of the lost stream
                found(stream, List.of(DamageEntry.GONE));
                inventory.get().remove(stream);
                lost.add(stream);
            }
        }
        inventory.get().save();
        return lost;
    }

    private boolean isOfDeletedRoom(String stream) {
        try {
            return deletedRooms
                    .flatMap(isDeleted -> StreamNames.roomOf(stream).filter(isDeleted))
                    .isPresent();
        } catch (StoreException e) { // if it was, its finding is forgotten later
            return false;
        }
    }

    /** Forgets the damage of streams that were deleted. One that is being copied, or was lost, may not have a folder yet. */
    public void forgetAllBut(List<ReplicaFolder> folders) {
        Set<String> present = folders.stream().map(ReplicaFolder::stream).collect(Collectors.toSet());
        damage.entries().stream()
                .filter(entry -> entry.phase() != Phase.COPYING
                        && setAside.copiesOf(entry.stream()).isEmpty()
                        && !entry.stream().equals(DamageEntry.DATABASE)
                        && !present.contains(entry.stream())
                        && (!entry.isOfWholeStream() || isOfDeletedRoom(entry.stream())))
                .forEach(damage::remove);
    }

    /** Reads all files of a stopped node, and returns their damage together with the known one. Writes nothing. */
    public List<DamageEntry> checkStopped(ReadListener listener) throws IOException, InterruptedException {
        damage.load();
        StoppedCheck check = StoppedCheck.of(store);
        List<ReplicaFolder> folders = ReplicaFolder.in(store);
        for (ReplicaFolder folder : folders) {
            damage.add(folder.stream(), check.whole(folder, listener));
        }
        check.vanishedReplicas(folders).forEach(stream -> damage.add(stream, List.of(DamageEntry.GONE)));
        return damage.entries();
    }

    /** Adds the lost streams of a stopped single node to the known damage. Writes nothing. */
    public void checkStoppedInventory(Predicate<RoomId> exists) throws IOException {
        load();
        StreamInventory known = inventory.orElseThrow();
        known.addStopped();
        known.findAbsent().stream()
                .filter(stream -> StreamNames.roomOf(stream).stream().allMatch(exists))
                .forEach(stream -> damage.add(stream, List.of(DamageEntry.GONE)));
    }

    /**
     * Lets all further starts set damaged replicas aside, since other nodes have copies.
     *
     * @param imperfect returns how many other replicas of a stream are known not to be whole
     */
    public void joinCluster(ToIntFunction<String> imperfect) {
        imperfectOthers = Optional.of(imperfect);
    }

    /** Lets the next start set damaged replicas aside in any case, or put back those that are set aside, if it comes soon. */
    public void approveMove(Set<String> streams, boolean isBack) {
        approval = Optional.of(
                new Approval(Set.copyOf(streams), isBack, Deadline.in(APPROVAL_LIFETIME, System::nanoTime)));
    }

    @Override
    public void beforeStart() throws IOException {
        Optional<Approval> given = approval.filter(it -> !it.end().hasPassed());
        approval = Optional.empty();
        checkBeforeStart();
        damage.entries()
                .forEach(entry -> prepare(entry, given.filter(it -> it.streams().contains(entry.stream()))));
        isChecked.set(false);
        hasWriteFailed = false;
        foundSinceStart.clear();
        hasStuckStream = false;
        badRecords.clear();
        try {
            StopRecord.delete(store);
        } catch (IOException e) {
            log.warn("the list of nats-server's files cannot be deleted: {}", e.toString());
        }
    }

    private void prepare(DamageEntry entry, Optional<Approval> given) {
        ReplicaMover mover = new ReplicaMover(store, damage, setAside);
        Optional<Integer> imperfect = imperfectOthers.map(count -> count.applyAsInt(entry.stream()));
        try {
            if (given.filter(Approval::isBack).isPresent()) {
                mover.putBack(entry);
            } else if (imperfect.isPresent() && mover.setAside(entry, given.isPresent(), imperfect.get())) {
                repairs.incrementAndGet();
            }
            mover.clean(damage.find(entry.stream()).orElse(entry));
        } catch (IOException e) {
            log.error(
                    "the damaged files of {} cannot be moved: {}. To do: free space, or replace the disk",
                    entry.stream(),
                    e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void afterEnd(boolean wasOrderly) {
        try {
            if (Files.isDirectory(store)) {
                StopRecord.write(store, wasOrderly && !hasWriteFailed);
                if (inventory.isPresent()) {
                    inventory.get().findAbsent();
                    inventory.get().save();
                }
            }
        } catch (IOException e) {
            log.info("the files of nats-server cannot be listed for its next start: {}", e.toString());
        }
    }

    /** Returns whether the present child has failed to write, so that its counts may be ahead of its files. */
    public boolean hasWriteFailed() {
        return hasWriteFailed;
    }

    /** Returns what the children have said of bad records since the last call. */
    public List<BadRecordLine> takeBadRecords() {
        List<BadRecordLine> lines = List.copyOf(badRecords);
        lines.forEach(badRecords::remove);
        return lines;
    }

    @Override
    public void said(LogLine line) {
        Optional<BadRecordLine> bad = BadRecordLine.of(line);
        if (bad.isEmpty()) {
            hasWriteFailed = hasWriteFailed
                    || ServerTrouble.of(line)
                            .map(ServerTrouble::kind)
                            .filter(kind ->
                                    kind == ServerTrouble.Kind.STORE_FULL || kind == ServerTrouble.Kind.STORE_FAILED)
                            .isPresent();
        } else if (!hasWriteFailed) {
            badRecords.add(bad.get());
        }
    }
}
