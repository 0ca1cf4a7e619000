package io.unibus.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.records.Bucket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests a follower with messages that arrive in time, late, twice or not at all. The test runs the repairs itself. */
class BucketFollowerTest {
    private static final Instant START = Instant.parse("2026-11-21T08:50:00Z");

    private static final Instant LATER = START.plusSeconds(60);

    private final FakeStream stream = new FakeStream();
    private final Recorder recorder = new Recorder();
    private final BucketFollower follower =
            new BucketFollower(Bucket.ROOMS, stream, stream, stream, recorder, HeapLimit.watch());

    /** A stream with history 1, the entries that a replica has of it, and the session with a server. */
    private static class FakeStream implements RepublishSubscription, BucketReader, StreamInspection {
        final TreeMap<Long, BucketEntry> replica = new TreeMap<>();
        Session session = new Session("connection", "server", 0);
        Instant created = START;
        long lastSequence;
        boolean unreachable;

        BucketEntry write(String key, String value) {
            BucketEntry entry = entry(++lastSequence, key, value);
            replica.values().removeIf(old -> old.key().equals(key));
            replica.put(entry.revision(), entry);
            return entry;
        }

        @Override
        public Session attach(Consumer<BucketEntry> sink) {
            return session;
        }

        @Override
        public Session session() {
            return session;
        }

        @Override
        public boolean hasBacklog() {
            return false;
        }

        @Override
        public Optional<BucketEntry> readReplica(KvBucket bucket, String key) {
            throw new AssertionError("followers read pages");
        }

        @Override
        public Map<String, BucketEntry> readReplica(KvBucket bucket, Collection<String> keys) {
            throw new UnsupportedOperationException("followers read pages");
        }

        @Override
        public Map<String, BucketEntry> readEach(KvBucket bucket, Collection<String> keys) {
            throw new UnsupportedOperationException("followers read pages");
        }

        @Override
        public Optional<BucketEntry> readLeader(KvBucket bucket, String key) {
            throw new AssertionError("followers read pages");
        }

        @Override
        public Page readRevisions(KvBucket bucket, long fromSequence, int revisions) {
            throw new AssertionError("a follower reads whole pages");
        }

        @Override
        public Page readPage(KvBucket bucket, long fromSequence, int limit) {
            if (unreachable) {
                throw new StoreUnavailableException("nobody there", null);
            }
            List<BucketEntry> all =
                    List.copyOf(replica.tailMap(fromSequence, true).values());
            List<BucketEntry> page = all.subList(0, Math.min(2, all.size()));
            return new Page(page, all.size() - page.size());
        }

        @Override
        public StreamStatus inspect(KvBucket bucket) {
            return new StreamStatus(created, lastSequence);
        }

        @Override
        public Optional<BucketEntry> firstAfter(KvBucket bucket, Instant time) {
            return replica.values().stream()
                    .filter(entry -> entry.time().isAfter(time))
                    .findFirst();
        }

        @Override
        public void close() {}
    }

    private static BucketEntry entry(long revision, String key, String value) {
        return new BucketEntry(
                key, value.getBytes(StandardCharsets.UTF_8), revision, false, START.plusMillis(revision));
    }

    private boolean isComplete() {
        return follower.awaitConsistent().isDone();
    }

    @Test
    void theFirstRepairReadsTheBucketPageByPage() {
        for (int i = 0; i < 5; i++) {
            stream.write("k" + i, "v");
        }
        assertThat(isComplete()).isFalse();
        assertThat(follower.repair()).isTrue();
        assertThat(isComplete()).isTrue();
        assertThat(recorder.records()).hasSize(5);
        assertThat(follower.applied()).isEqualTo(5);
    }

    @Test
    void whatFollowsIsAppliedAtOnceAndWithoutARepair() {
        follower.repair();
        AppliedPosition.ViewVersion version = follower.awaitConsistent().join();
        CompletableFuture<Void> reached = follower.awaitApplied(2);
        follower.receive(stream.write("a", "1"));
        assertThat(reached).isNotDone();
        follower.receive(stream.write("a", "2"));
        assertThat(reached).isCompleted();
        assertThat(recorder.value("a")).isEqualTo("2");
        assertThat(follower.isValid(version)).isTrue();
    }

    @Test
    void aGapEndsAllMarksAndNothingBehindItIsAppliedUntilItIsRead() {
        follower.repair();
        AppliedPosition.ViewVersion version = follower.awaitConsistent().join();
        stream.write("a", "1");
        follower.receive(stream.write("b", "2"));
        assertThat(follower.isValid(version)).isFalse();
        assertThat(isComplete()).isFalse();
        assertThat(recorder.records()).isEmpty();

        assertThat(follower.repair()).isTrue();

        assertThat(recorder.records()).isEqualTo(Map.of("a", "1", "b", "2"));
        assertThat(follower.isValid(version)).isFalse();
        assertThat(follower.awaitConsistent().join().generation()).isNotEqualTo(version.generation());
    }

    @Test
    void aReplicaThatLagsDoesNotCloseAGap() {
        follower.repair();
        BucketEntry missed = stream.write("a", "1");
        BucketEntry seen = stream.write("b", "2");
        stream.replica.clear();
        follower.receive(seen);
        assertThat(follower.repair()).isFalse();
        assertThat(isComplete()).isFalse();

        stream.replica.put(missed.revision(), missed);
        assertThat(follower.repair()).isTrue();
        assertThat(recorder.records()).hasSize(2);
    }

    @Test
    void anAcknowledgedRevisionThatDoesNotComeIsFetched() {
        follower.repair();
        stream.write("a", "1");
        CompletableFuture<Void> reached = follower.awaitApplied(1);
        follower.fetch(1);
        assertThat(isComplete()).isFalse();
        assertThat(follower.repair()).isTrue();
        assertThat(reached).isCompleted();
        follower.fetch(1);
        assertThat(isComplete()).isTrue();
    }

    @Test
    void messagesThatComeDuringARepairAreKept() {
        follower.repair();
        BucketEntry missed = stream.write("a", "1");
        stream.unreachable = true;
        follower.receive(stream.write("b", "2"));
        assertThatThrownBy(follower::repair).isInstanceOf(StoreUnavailableException.class);
        follower.receive(stream.write("c", "3"));
        stream.unreachable = false;
        stream.replica.clear();
        stream.replica.put(missed.revision(), missed);
        assertThat(follower.repair()).isTrue();
        assertThat(recorder.records()).hasSize(3);
    }

    @Test
    void aFloodDuringARepairIsReadAgain() {
        stream.unreachable = true;
        for (int i = 0; i < 10_500; i++) {
            follower.receive(stream.write("k" + i % 50, "v" + i));
        }
        stream.unreachable = false;
        assertThat(follower.repair()).isTrue();
        assertThat(follower.applied()).isEqualTo(10_500);
        assertThat(recorder.value("k49")).isEqualTo("v10499");
        assertThat(recorder.records()).hasSize(50);
    }

    @Test
    void messagesThatARepairOvertookAreNoNews() {
        BucketEntry late = stream.write("a", "1");
        stream.write("a", "2");
        follower.repair();
        AppliedPosition.ViewVersion version = follower.awaitConsistent().join();
        follower.receive(late);
        assertThat(follower.isValid(version)).isTrue();
        assertThat(recorder.value("a")).isEqualTo("2");
    }

    @Test
    void anotherSessionIsRepairedBeforeTheNextBarrier() {
        follower.repair();
        stream.session = new RepublishSubscription.Session("connection", "server", 1);
        assertThat(isComplete()).isFalse();
        assertThat(follower.repair()).isTrue();
        assertThat(isComplete()).isTrue();
    }

    @Test
    void nothingIsAnsweredFromAnotherStream() {
        stream.write("old", "1");
        follower.repair();
        AppliedPosition.ViewVersion version = follower.awaitConsistent().join();
        stream.replica.clear();
        stream.lastSequence = 0;
        stream.created = START.plusSeconds(1);
        BucketEntry first = new BucketEntry("new", new byte[0], ++stream.lastSequence, false, START.plusSeconds(2));
        stream.replica.put(1L, first);
        follower.receive(first);
        CompletableFuture<AppliedPosition.ViewVersion> waiting = follower.awaitConsistent();
        assertThat(follower.isValid(version)).isFalse();
        assertThat(follower.repair()).isFalse();
        assertThat(recorder.records()).containsOnlyKeys("old");
        assertThat(waiting).isCompletedExceptionally();
        assertThatThrownBy(() -> follower.awaitConsistent().join())
                .hasCauseInstanceOf(StoreUnusableException.class)
                .hasMessageContaining("UNIBUS_rooms was deleted and created again while this node served it");
        assertThat(follower.awaitApplied(1)).isCompletedExceptionally();
    }

    @Test
    void revisionsThatGoBackAreReadFromNothing() {
        stream.write("old", "1");
        follower.repair();
        stream.replica.clear();
        stream.replica.put(1L, entry(1, "new", "1"));
        follower.rebuild();
        assertThat(follower.repair()).isTrue();
        assertThat(recorder.records()).containsOnlyKeys("new");
        assertThat(recorder.clears()).isEqualTo(2);
    }

    /** A crash does this when it damages the end of the file of a stream without other replicas. */
    @Test
    void aStreamThatLostItsEndAndWroteOnIsReadFromNothing() {
        stream.write("user", "active");
        stream.write("user", "revoked");
        stream.write("lost", "1");
        follower.repair();
        AppliedPosition.ViewVersion version = follower.awaitConsistent().join();

        stream.replica.remove(3L);
        BucketEntry again = new BucketEntry("user", "renamed".getBytes(StandardCharsets.UTF_8), 3, false, LATER);
        stream.replica.remove(2L);
        stream.replica.put(3L, again);
        follower.receive(again);

        assertThat(follower.isValid(version)).isFalse();
        assertThat(follower.repair()).isTrue();
        assertThat(recorder.records()).isEqualTo(Map.of("user", "renamed"));
    }

    @Test
    void aStreamThatLostItsEndUnheardIsReadFromNothing() {
        stream.write("user", "active");
        stream.write("lost", "1");
        follower.repair();

        stream.replica.clear();
        stream.replica.put(2L, new BucketEntry("user", "revoked".getBytes(StandardCharsets.UTF_8), 2, false, LATER));
        stream.write("more", "1");
        stream.session = new RepublishSubscription.Session("connection", "server", 1);
        assertThat(isComplete()).isFalse();
        assertThat(follower.repair()).isFalse();
        assertThat(follower.repair()).isTrue();
        assertThat(recorder.records()).isEqualTo(Map.of("user", "revoked", "more", "1"));
    }

    /** The last entry is mostly that of a read barrier, and the next one overwrites it. */
    @Test
    void aStreamThatLostItsEndIsReadFromNothingWhenTheLastEntryIsOverwrittenToo() {
        stream.write("user", "active");
        stream.write("_fence.n0", "");
        follower.repair();

        stream.replica.clear();
        stream.replica.put(1L, new BucketEntry("user", "revoked".getBytes(StandardCharsets.UTF_8), 1, false, LATER));
        stream.replica.put(3L, new BucketEntry("_fence.n0", new byte[0], 3, false, LATER.plusSeconds(1)));
        stream.lastSequence = 3;
        stream.session = new RepublishSubscription.Session("connection", "server", 1);
        assertThat(isComplete()).isFalse();
        assertThat(follower.repair()).isFalse();
        assertThat(follower.repair()).isTrue();
        assertThat(recorder.value("user")).isEqualTo("revoked");
    }

    @Test
    void aStreamThatIsReplacedDuringTheFirstRepairIsReadOnceMore() {
        stream.write("old", "1");
        stream.write("old2", "1");
        FakeStream replacing = new FakeStream() {
            private int asked;

            @Override
            public StreamStatus inspect(KvBucket bucket) {
                asked++;
                return new StreamStatus(asked == 1 ? START : START.plusSeconds(1), 1);
            }
        };
        replacing.replica.putAll(stream.replica);
        BucketFollower other =
                new BucketFollower(Bucket.ROOMS, replacing, replacing, replacing, recorder, HeapLimit.watch());
        assertThat(other.repair()).isFalse();
        replacing.replica.clear();
        replacing.replica.put(1L, entry(1, "new", "1"));
        assertThat(other.repair()).isTrue();
        assertThat(recorder.records()).containsOnlyKeys("new");
        other.close();
    }

    @Test
    void aRevisionThatTheLeaderDoesNotKnowIsNotWaitedForForEver() {
        follower.repair();
        follower.receive(entry(500, "phantom", "1"));
        assertThat(isComplete()).isFalse();
        assertThat(follower.repair()).isTrue();
        assertThat(recorder.records()).isEmpty();
    }

    @Test
    void closingEndsWhoWaits() {
        CompletableFuture<AppliedPosition.ViewVersion> whole = follower.awaitConsistent();
        CompletableFuture<Void> reached = follower.awaitApplied(9);
        follower.close();
        assertThat(whole).isCompletedExceptionally();
        assertThat(reached).isCompletedExceptionally();
        assertThat(follower.awaitConsistent()).isCompletedExceptionally();
    }
}
