package io.unibus.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how a read barrier is shared, expires and is lost. The test controls the clock. */
class QuorumReadBarrierTest {
    private static final Duration OPERATION = Duration.ofSeconds(2);

    private final Clock clock = new Clock();
    private final FakeTail tail = new FakeTail();
    private final Puts puts = new Puts();

    private static final class Clock implements TaskTimer {
        private record Task(long at, long order, Runnable work) {}

        private final PriorityQueue<Task> tasks =
                new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::order));
        private long now = 1_000;
        private Duration suspended = Duration.ZERO;
        private long order;

        @Override
        public void after(Duration delay, Runnable task) {
            tasks.add(new Task(now + delay.toNanos(), order++, task));
        }

        void pass(Duration time) {
            long end = now + time.toNanos();
            while (!tasks.isEmpty() && tasks.peek().at() <= end) {
                Task task = tasks.remove();
                now = Math.max(now, task.at());
                task.work().run();
            }
            now = end;
        }

        /** Suspends the machine, during which its monotonic clock stands still. */
        void suspendMachine(Duration time) {
            suspended = suspended.plus(time);
        }

        /** Advances the clock while nothing of this process runs. */
        void pauseProcess(Duration time) {
            now += time.toNanos();
        }
    }

    private static final class FakeTail implements AppliedPosition {
        long generation;
        long applied;
        boolean holdsBack;
        boolean backlog;
        int fetches;
        int rebuilds;
        CompletableFuture<Void> repair = CompletableFuture.completedFuture(null);
        final List<CompletableFuture<Void>> waiting = new ArrayList<>();

        @Override
        public CompletableFuture<ViewVersion> awaitConsistent() {
            return repair.thenApply(done -> new ViewVersion(generation, applied));
        }

        @Override
        public boolean isValid(ViewVersion version) {
            return version.generation() == generation;
        }

        @Override
        public CompletableFuture<Void> awaitApplied(long revision) {
            if (!holdsBack) {
                applied = Math.max(applied, revision);
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> future = new CompletableFuture<>();
            waiting.add(future);
            return future;
        }

        @Override
        public long applied() {
            return applied;
        }

        @Override
        public boolean hasBacklog() {
            return backlog;
        }

        @Override
        public void fetch(long revision) {
            fetches++;
        }

        @Override
        public void rebuild() {
            rebuilds++;
            generation++;
            applied = 0;
        }
    }

    private static final class Puts implements BucketWriter {
        final Deque<CompletableFuture<OptionalLong>> open = new ArrayDeque<>();
        int count;
        long revision;

        @Override
        public CompletableFuture<OptionalLong> put(
                KvBucket bucket, String key, byte[] value, Precondition precondition) {
            count++;
            CompletableFuture<OptionalLong> put = new CompletableFuture<>();
            open.add(put);
            return put;
        }

        @Override
        public CompletableFuture<OptionalLong> putAll(KvBucket bucket, List<BatchPut> puts) {
            throw new UnsupportedOperationException("a read barrier writes no batch");
        }

        @Override
        public CompletableFuture<OptionalLong> delete(KvBucket bucket, String key, Precondition precondition) {
            throw new AssertionError("read barriers are written by put");
        }

        @Override
        public CompletableFuture<OptionalLong> purge(KvBucket bucket, String keys) {
            throw new UnsupportedOperationException("a read barrier removes nothing");
        }

        void acknowledge() {
            open.remove().complete(OptionalLong.of(++revision));
        }
    }

    private QuorumReadBarrier barrier(Duration staleness) {
        return new QuorumReadBarrier(
                Bucket.ROOMS,
                tail,
                puts,
                clock,
                () -> clock.now,
                () -> Instant.EPOCH.plusNanos(clock.now).plus(clock.suspended),
                new QuorumReadBarrier.Limits(OPERATION, staleness),
                "n0");
    }

    private static void assertRefused(CompletableFuture<?> asked) {
        assertThat(asked).isCompletedExceptionally();
        assertThat(asked.handle((value, failure) ->
                                failure instanceof java.util.concurrent.CompletionException e ? e.getCause() : failure)
                        .join())
                .isInstanceOf(QuorumUnconfirmedException.class);
    }

    @Test
    void viewThatIsBehindIsRepairedOnlyWhenItStandsStill() {
        tail.holdsBack = true;
        puts.revision = 100;
        CompletableFuture<ReadBarrier.Confirmation> asked =
                barrier(Duration.ZERO).boundedStale();
        puts.acknowledge();

        for (int i = 0; i < 3; i++) {
            tail.applied++;
            clock.pass(Duration.ofMillis(50));
        }
        assertThat(tail.fetches).isZero();

        clock.pass(Duration.ofMillis(50));
        assertThat(tail.fetches).isOne();
        assertThat(asked).isNotDone();
    }

    @Test
    void viewThatStandsStillIsNotRepairedWhileItHasABacklog() {
        tail.holdsBack = true;
        tail.backlog = true;
        var unused = barrier(Duration.ZERO).boundedStale();
        puts.acknowledge();

        clock.pass(Duration.ofMillis(200));
        assertThat(tail.fetches).isZero();

        tail.backlog = false;
        clock.pass(Duration.ofMillis(50));
        assertThat(tail.fetches).isOne();
    }

    @Test
    void readersOfOneMomentShareOneWriteAndLaterOnesTheNext() {
        QuorumReadBarrier barrier = barrier(Duration.ZERO);
        List<CompletableFuture<ReadBarrier.Confirmation>> first = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            first.add(barrier.boundedStale());
        }
        clock.pass(Duration.ofMillis(1));
        List<CompletableFuture<ReadBarrier.Confirmation>> second = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            second.add(barrier.boundedStale());
        }
        assertThat(puts.count).isEqualTo(1);
        puts.acknowledge();
        assertThat(first).allMatch(CompletableFuture::isDone);
        assertThat(second).noneMatch(CompletableFuture::isDone);
        assertThat(puts.count).isEqualTo(2);
        puts.acknowledge();
        assertThat(second).allMatch(CompletableFuture::isDone);
        assertThat(puts.count).isEqualTo(2);
    }

    @Test
    void aYoungBarrierIsEnoughAndTheNextIsMadeAhead() {
        QuorumReadBarrier barrier = barrier(Duration.ofSeconds(2));
        var unused = barrier.boundedStale();
        puts.acknowledge();
        clock.pass(Duration.ofMillis(900));
        assertThat(barrier.boundedStale()).isCompleted();
        assertThat(puts.count).isEqualTo(1);
        clock.pass(Duration.ofMillis(200));
        assertThat(barrier.boundedStale()).isCompleted();
        assertThat(puts.count).isEqualTo(2);
        puts.acknowledge();
        clock.pass(Duration.ofMillis(1_900));
        assertThat(barrier.boundedStale()).isCompleted();
        clock.pass(Duration.ofMillis(200));
        assertThat(barrier.boundedStale()).isNotDone();
    }

    @Test
    void askingNowNeedsAWriteThatBeginsNow() {
        QuorumReadBarrier barrier = barrier(Duration.ofSeconds(2));
        var unused = barrier.boundedStale();
        puts.acknowledge();
        clock.pass(Duration.ofMillis(1));
        CompletableFuture<ReadBarrier.Confirmation> now = barrier.linearizable();
        assertThat(now).isNotDone();
        puts.acknowledge();
        assertThat(now).isCompleted();
    }

    @Test
    void aPausedProcessDoesNotGiveAnOldAnswer() {
        QuorumReadBarrier barrier = barrier(Duration.ofSeconds(1));
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        puts.acknowledge();
        ReadBarrier.Confirmation confirmation = asked.join();
        assertThat(confirmation.isCurrent()).isTrue();
        clock.pauseProcess(Duration.ofMillis(1_001));
        assertThat(confirmation.isCurrent()).isFalse();
        assertThat(barrier.boundedStale()).isNotDone();
    }

    @Test
    void aMachineThatWasSuspendedDoesNotGiveAnOldAnswer() {
        QuorumReadBarrier barrier = barrier(Duration.ofSeconds(2));
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        puts.acknowledge();
        ReadBarrier.Confirmation confirmation = asked.join();
        clock.suspendMachine(Duration.ofHours(-1)); // the wall clock was set back
        assertThat(confirmation.isCurrent()).isTrue();
        clock.suspendMachine(Duration.ofHours(2));
        assertThat(confirmation.isCurrent()).isFalse();
        assertThat(barrier.boundedStale()).isNotDone();
    }

    @Test
    void anAcknowledgementThatComesAfterAPauseIsAsOldAsItsBeginning() {
        QuorumReadBarrier barrier = barrier(Duration.ofSeconds(1));
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        clock.pauseProcess(Duration.ofSeconds(30));
        puts.acknowledge();
        assertThat(asked.join().isCurrent()).isFalse();
        assertThat(barrier.boundedStale()).isNotDone();
    }

    @Test
    void anAcknowledgedBarrierIsNoneBeforeTheViewHasIt() {
        tail.holdsBack = true;
        QuorumReadBarrier barrier = barrier(Duration.ZERO);
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        puts.acknowledge();
        assertThat(asked).isNotDone();
        clock.pass(Duration.ofMillis(49));
        assertThat(tail.fetches).isZero();
        clock.pass(Duration.ofMillis(2));
        assertThat(tail.fetches).isEqualTo(1);
        tail.waiting.forEach(waiting -> waiting.complete(null));
        assertThat(asked).isCompleted();
    }

    @Test
    void aBarrierFromBeforeARepairDoesNotCount() {
        tail.holdsBack = true;
        QuorumReadBarrier barrier = barrier(Duration.ofSeconds(2));
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        puts.acknowledge();
        tail.generation++;
        tail.holdsBack = false;
        tail.waiting.forEach(waiting -> waiting.complete(null));
        assertThat(asked).isNotDone();
        clock.pass(Duration.ofMillis(50));
        assertThat(puts.count).isEqualTo(2);
        puts.acknowledge();
        assertThat(asked.join().isCurrent()).isTrue();
        tail.generation++;
        assertThat(asked.join().isCurrent()).isFalse();
        assertThat(barrier.boundedStale()).isNotDone();
    }

    @Test
    void noBarrierBeginsDuringARepair() {
        tail.repair = new CompletableFuture<>();
        QuorumReadBarrier barrier = barrier(Duration.ZERO);
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        clock.pass(Duration.ofMillis(600));
        assertThat(puts.count).isZero();
        tail.repair.complete(null);
        assertThat(puts.count).isEqualTo(1);
        puts.acknowledge();
        assertThat(asked).isCompleted();
    }

    @Test
    void anAcknowledgementBelowTheViewMeansAnotherStream() {
        tail.applied = 100;
        QuorumReadBarrier barrier = barrier(Duration.ZERO);
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        puts.acknowledge();
        assertThat(tail.rebuilds).isEqualTo(1);
        assertThat(asked).isNotDone();
        clock.pass(Duration.ofMillis(50));
        puts.acknowledge();
        assertThat(asked).isCompleted();
    }

    @Test
    void aLostQuorumIsSaidAfterTheOperationTimeoutAndThenAtOnce() {
        QuorumReadBarrier barrier = barrier(Duration.ZERO);
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        clock.pass(OPERATION.minusMillis(1));
        assertThat(asked).isNotDone();
        clock.pass(Duration.ofMillis(1));
        assertRefused(asked);
        assertRefused(barrier.boundedStale());
        assertThat(barrier.figures().lost()).isTrue();
        assertThat(barrier.figures().timesLost()).isEqualTo(1);
        assertThat(puts.count).isLessThanOrEqualTo(9);

        clock.pass(Duration.ofMillis(300));
        puts.open.removeLast().complete(OptionalLong.of(++puts.revision));
        assertThat(barrier.figures().lost()).isFalse();
        CompletableFuture<ReadBarrier.Confirmation> back = barrier.boundedStale();
        assertThat(back).isNotDone();
        clock.pass(Duration.ofMillis(300));
        puts.open.removeLast().complete(OptionalLong.of(++puts.revision));
        assertThat(back).isCompleted();
    }

    @Test
    void attemptsEndWhenNobodyAsksAndTheNextReaderWaitsForOneAgain() {
        QuorumReadBarrier barrier = barrier(Duration.ZERO);
        var unused = barrier.boundedStale();
        clock.pass(Duration.ofSeconds(10));
        int count = puts.count;
        clock.pass(Duration.ofSeconds(60));
        assertThat(puts.count).isEqualTo(count);
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        assertThat(asked).isNotDone();
        assertThat(puts.count).isEqualTo(count + 1);
        puts.open.removeLast().complete(OptionalLong.of(++puts.revision));
        assertThat(asked).isCompleted();
    }

    @Test
    void aSlowWriteIsFollowedByAnotherAndStillCounts() {
        QuorumReadBarrier barrier = barrier(Duration.ZERO);
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        clock.pass(Duration.ofMillis(300));
        assertThat(puts.count).isEqualTo(2);
        puts.acknowledge();
        assertThat(asked).isCompleted();
    }

    @Test
    void closingRefusesWhoWaits() {
        QuorumReadBarrier barrier = barrier(Duration.ZERO);
        CompletableFuture<ReadBarrier.Confirmation> asked = barrier.boundedStale();
        barrier.close();
        assertRefused(asked);
        assertRefused(barrier.boundedStale());
    }
}
