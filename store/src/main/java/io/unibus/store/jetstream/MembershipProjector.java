package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.Member;
import io.unibus.protocol.RoomId;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.MembershipRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Projects the rooms' records to the buckets of members and of rooms by member: after each change that this node has
 * committed, in the background, and again in each repair. No decision is based on these buckets. Thread-safe.
 *
 * <p>It writes an entry by compare-and-set on a revision that it read before a read barrier, and takes the membership
 * from the room's record behind that barrier. Behind a second barrier it compares the entry with the record again.
 * Whoever commits a change writes each entry that it concerns, even one that looks correct. So every entry is correct
 * in the end, however late a writer is. If its last writer dies between the two barriers, an entry may stay wrong until
 * a repair scans the whole bucket, which happens at the start and about once an hour.
 */
final class MembershipProjector {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipProjector.class);
    private static final List<Bucket> PROJECTIONS = List.of(Bucket.MEMBERS, Bucket.ROOMS_BY_MEMBER);
    /** Further memberships are left to the next repair. */
    private static final int MAX_PENDING = 50_000;
    /** The number of entries that are written at a time. */
    private static final int ENTRIES_AT_A_TIME = 100;

    private static final int ATTEMPTS = 5;
    /**
     * The full scans also find wrong entries that no change of a room explains, for example after a bucket was restored
     * from a backup.
     */
    private static final int REPAIRS_PER_SCAN = 60;

    private final BucketClient buckets;
    private final RoomView view;
    private final Executor background;
    /** The memberships that this node changed and has not projected yet. */
    private final Set<BucketKeys.OfMember> pending = new LinkedHashSet<>();

    private boolean running;
    private int repairs;

    MembershipProjector(BucketClient buckets, RoomView view, Executor background) {
        this.buckets = buckets;
        this.view = view;
        this.background = background;
    }

    /** Projects the memberships of these endpoints in the background, after a committed change of a room. */
    void change(RoomId room, Collection<Endpoint> endpoints) {
        synchronized (pending) {
            for (Endpoint endpoint : endpoints) {
                if (pending.size() < MAX_PENDING) {
                    pending.add(new BucketKeys.OfMember(room, endpoint));
                }
            }
            if (running || pending.isEmpty()) {
                return;
            }
            running = true;
        }
        begin();
    }

    /**
     * Writes the pending memberships. Those that are added meanwhile wait for the next run, which bounds the number of
     * runs.
     */
    private void run() {
        Set<BucketKeys.OfMember> taken = takePending();
        try {
            view.restoreChanged(Optional.of(write(readable(inBothProjections(taken)), true, new AtomicInteger())));
        } catch (StoreException e) {
            view.restoreChanged(Optional.of(taken));
            LOG.debug("the projection of {} memberships is left to the next repair", taken.size(), e);
        } catch (RuntimeException e) {
            view.restoreChanged(Optional.of(taken));
            LOG.error("the projection of memberships failed and is left to the next repair; report this", e);
        }
        synchronized (pending) {
            running = !pending.isEmpty();
            if (!running) {
                return;
            }
        }
        begin();
    }

    private void begin() {
        try {
            background.execute(this::run);
        } catch (RejectedExecutionException e) {
            synchronized (pending) {
                running = false;
            }
            LOG.debug("the store is closing: pending memberships are left to the repair of another node");
        }
    }

    private Set<BucketKeys.OfMember> takePending() {
        synchronized (pending) {
            Set<BucketKeys.OfMember> taken = new LinkedHashSet<>(pending);
            pending.clear();
            return taken;
        }
    }

    private static List<ProjectedEntry> inBothProjections(Collection<BucketKeys.OfMember> keys) {
        return keys.stream()
                .flatMap(key -> PROJECTIONS.stream().map(bucket -> new ProjectedEntry(bucket, key)))
                .toList();
    }

    /**
     * Writes entries according to the rooms' records.
     *
     * @param always whether to write also entries that look correct, as after a change of this node
     * @param written counts the written entries
     * @return the memberships that are left to the next repair
     */
    private Set<BucketKeys.OfMember> write(List<ProjectedEntry> entries, boolean always, AtomicInteger written) {
        List<ProjectedEntry> left = entries;
        for (int attempt = 0; attempt < ATTEMPTS && !left.isEmpty(); attempt++) {
            List<ProjectedEntry> again = new ArrayList<>();
            for (int begin = 0; begin < left.size(); begin += ENTRIES_AT_A_TIME) {
                List<ProjectedEntry> next = left.subList(begin, Math.min(left.size(), begin + ENTRIES_AT_A_TIME));
                again.addAll(writeOnce(next, always, attempt == 0, written));
            }
            left = again;
        }
        return left.stream().map(ProjectedEntry::key).collect(Collectors.toSet());
    }

    /**
     * Makes one attempt to write entries. Returns those to try again: another node wrote them, their record changed, or
     * the outcome is unknown.
     *
     * @param together whether to write the entries of a bucket as one batch, which costs the servers little more than a
     *     single entry, but fails as a whole
     */
    private List<ProjectedEntry> writeOnce(
            List<ProjectedEntry> entries, boolean always, boolean together, AtomicInteger written) {
        Map<ProjectedEntry, BucketEntry> found = find(entries);
        if (!always && entries.stream().allMatch(entry -> isCorrect(found.get(entry), view.member(entry.key())))) {
            return List.of(); // a stale view does no harm: what it applies later is checked by the next repair
        }
        Map<ProjectedEntry, Optional<Member>> members = confirmedMembers(entries);
        Map<ProjectedEntry, Optional<Member>> decided = new LinkedHashMap<>();
        Map<ProjectedEntry, BatchPut> puts = new LinkedHashMap<>();
        for (ProjectedEntry projected : entries) {
            BucketEntry entry = found.get(projected);
            Optional<Member> member = Objects.requireNonNull(members.get(projected));
            if (always || !isCorrect(entry, member)) {
                decided.put(projected, member);
                puts.put(projected, put(projected, member, entry == null ? 0 : entry.revision()));
            }
        }
        List<ProjectedEntry> again = new ArrayList<>();
        send(puts, together).forEach((projected, write) -> {
            if (!isDone(write)) {
                again.add(projected);
                decided.remove(projected);
            }
        });
        if (!decided.isEmpty()) {
            buckets.confirmNow(Set.of(Bucket.ROOMS), buckets.deadline());
        }
        decided.forEach((projected, member) -> {
            if (!member.equals(view.member(projected.key()))) {
                again.add(projected);
            }
        });
        written.addAndGet(decided.size());
        return again;
    }

    private Map<ProjectedEntry, Optional<Member>> confirmedMembers(List<ProjectedEntry> entries) {
        return buckets.rooms()
                .readLinearizable(
                        () -> {
                            Map<ProjectedEntry, Optional<Member>> members = new HashMap<>();
                            entries.forEach(entry -> members.put(entry, view.member(entry.key())));
                            return members;
                        },
                        buckets.deadline());
    }

    /** Reads entries from any replica. Those that were never written are left out. */
    private Map<ProjectedEntry, BucketEntry> find(List<ProjectedEntry> entries) {
        Map<ProjectedEntry, BucketEntry> found = new HashMap<>();
        for (Bucket bucket : PROJECTIONS) {
            Map<String, ProjectedEntry> byName = new LinkedHashMap<>();
            entries.stream()
                    .filter(entry -> entry.bucket() == bucket)
                    .forEach(entry -> byName.put(entry.name(), entry));
            buckets.reader()
                    .readReplica(bucket, byName.keySet())
                    .forEach((name, entry) -> found.put(byName.get(name), entry));
        }
        return found;
    }

    private static boolean isCorrect(@Nullable BucketEntry entry, Optional<Member> member) {
        Optional<BucketEntry> present = Optional.ofNullable(entry).filter(it -> !it.deleted());
        return present.isPresent() == member.isPresent()
                && present.map(it -> Arrays.equals(it.value(), MembershipRecord.toJson(member.orElseThrow())))
                        .orElse(true);
    }

    private static BatchPut put(ProjectedEntry entry, Optional<Member> member, long revision) {
        Precondition expected = new Precondition.KeyAt(revision);
        return member.map(present -> new BatchPut(entry.name(), MembershipRecord.toJson(present), expected))
                .orElseGet(() -> BatchPut.removal(entry.name(), expected));
    }

    /** Sends the writes of entries, and returns that of each: the same one for all entries of a batch. */
    private Map<ProjectedEntry, CompletableFuture<OptionalLong>> send(
            Map<ProjectedEntry, BatchPut> puts, boolean together) {
        Map<ProjectedEntry, CompletableFuture<OptionalLong>> writes = new LinkedHashMap<>();
        if (!together) {
            puts.forEach((entry, put) -> writes.put(entry, buckets.writer().putAll(entry.bucket(), List.of(put))));
            return writes;
        }
        for (Bucket bucket : PROJECTIONS) {
            List<ProjectedEntry> entries = puts.keySet().stream()
                    .filter(entry -> entry.bucket() == bucket)
                    .toList();
            if (!entries.isEmpty()) {
                CompletableFuture<OptionalLong> batch = buckets.writer()
                        .putAll(bucket, entries.stream().map(puts::get).toList());
                entries.forEach(entry -> writes.put(entry, batch));
            }
        }
        return writes;
    }

    private boolean isDone(CompletableFuture<OptionalLong> write) {
        try {
            return BucketWriter.await(write, buckets.limit()).isPresent();
        } catch (OutcomeUnknownException e) {
            return false;
        }
    }

    /**
     * Corrects the entries that were changed since the last repair, by whichever node, and in the first and every
     * {@value #REPAIRS_PER_SCAN}th repair all entries. Not to be called concurrently.
     *
     * @return the number of corrected entries
     */
    int repair() {
        Optional<Set<BucketKeys.OfMember>> changed = view.takeChanged();
        boolean scans = repairs == 0 || changed.isEmpty();
        AtomicInteger written = new AtomicInteger();
        boolean done = false;
        try {
            if (scans) {
                PROJECTIONS.forEach(bucket -> correctAll(bucket, written));
            } else {
                correct(inBothProjections(changed.orElseThrow()), written);
            }
            repairs = (repairs + 1) % REPAIRS_PER_SCAN;
            done = true;
            return written.get();
        } finally {
            if (!done) {
                view.restoreChanged(changed);
            }
        }
    }

    /** Returns the entries whose room's record this version can decode. The others are not touched. */
    private List<ProjectedEntry> readable(List<ProjectedEntry> entries) {
        return entries.stream().filter(entry -> view.isReadable(entry.key())).toList();
    }

    private void correct(List<ProjectedEntry> entries, AtomicInteger written) {
        view.restoreChanged(Optional.of(write(readable(entries), false, written)));
    }

    /** Corrects the entries of a bucket while it is scanned, since a list of all wrong ones may not fit into memory. */
    private void correctAll(Bucket bucket, AtomicInteger written) {
        Set<ProjectedEntry> wrong = new LinkedHashSet<>();
        scan(bucket, key -> {
            wrong.add(new ProjectedEntry(bucket, key));
            if (wrong.size() == ENTRIES_AT_A_TIME) {
                correct(List.copyOf(wrong), written);
                wrong.clear();
            }
        });
        correct(List.copyOf(wrong), written);
    }

    /** Reports the memberships whose entries in a bucket are missing or differ from the view. */
    private void scan(Bucket bucket, Consumer<BucketKeys.OfMember> onWrong) {
        MembershipChecklist expected = new MembershipChecklist(view.all());
        new BucketScanner(buckets.reader(), bucket).run(entry -> {
            try {
                BucketKeys.OfMember key = bucket == Bucket.MEMBERS
                        ? BucketKeys.parseMember(entry.key())
                        : BucketKeys.parseRoomByMember(entry.key());
                expected.markSeen(key);
                if (!isCorrect(entry, view.member(key))) {
                    onWrong.accept(key);
                }
            } catch (MalformedException e) {
                LOG.debug("the entry {} is of another version and is not checked", entry.key(), e);
            }
        });
        expected.forEachUnseen(onWrong);
    }

    /** The entry of a membership in one of the projections. */
    private record ProjectedEntry(Bucket bucket, BucketKeys.OfMember key) {
        String name() {
            return bucket == Bucket.MEMBERS
                    ? BucketKeys.member(key.room(), key.endpoint())
                    : BucketKeys.roomByMember(key.endpoint(), key.room());
        }
    }
}
