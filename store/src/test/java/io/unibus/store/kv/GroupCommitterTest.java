package io.unibus.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class GroupCommitterTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final BlockingQueue<SentBatch> sent = new LinkedBlockingQueue<>();
    private final AtomicLong now = new AtomicLong();
    private final List<Thread> callers = new ArrayList<>();
    private GroupCommitter committer = new GroupCommitter(this::send, LONG, LONG);

    private record SentBatch(List<String> keys, CompletableFuture<OptionalLong> result) {
        void acknowledge(long revision) {
            result.complete(OptionalLong.of(revision));
        }

        void refuse() {
            result.complete(OptionalLong.empty());
        }
    }

    @AfterEach
    void endCallers() throws InterruptedException {
        for (Thread caller : callers) {
            caller.interrupt();
            caller.join();
        }
    }

    @Test
    void writesThatWaitShareABatchAndGetTheirOwnRevisions() throws Exception {
        FutureTask<OptionalLong> first = commit("a");
        FutureTask<OptionalLong> second = commit("b1", "b2");
        FutureTask<OptionalLong> third = commit("c1", "c2", "c3");

        sent.take().acknowledge(1);
        SentBatch group = sent.take();
        group.acknowledge(15);

        assertThat(group.keys()).containsExactly("b1", "b2", "c1", "c2", "c3");
        assertThat(first.get()).hasValue(1);
        assertThat(second.get()).hasValue(12);
        assertThat(third.get()).hasValue(15);
    }

    @Test
    void conflictOfOneWriteDoesNotRefuseTheOther() throws Exception {
        List<FutureTask<OptionalLong>> results = groupOfTwo();
        sent.take().refuse();

        for (SentBatch alone : List.of(sent.take(), sent.take())) {
            alone.result().complete(alone.keys().equals(List.of("c")) ? OptionalLong.of(2) : OptionalLong.empty());
        }

        assertThat(results.get(0).get()).isEmpty();
        assertThat(results.get(1).get()).hasValue(2);
    }

    @Test
    void refusedGroupMayHaveBeenWrittenEvenIfNoSecondAttemptWas() throws Exception {
        List<FutureTask<OptionalLong>> results = groupOfTwo();
        sent.take().refuse();

        for (SentBatch alone : List.of(sent.take(), sent.take())) {
            alone.result().completeExceptionally(new StoreUnavailableException("no leader", null));
        }

        assertThat(List.of(results.get(0).get(), results.get(1).get())).containsOnly(OptionalLong.empty());
    }

    @Test
    void nothingIsSentAgainAfterTheDeadline() throws Exception {
        List<FutureTask<OptionalLong>> results = groupOfTwo();
        now.addAndGet(LONG.toNanos());

        sent.take().refuse();

        assertThat(List.of(results.get(0).get(), results.get(1).get())).containsOnly(OptionalLong.empty());
        assertThat(sent).isEmpty();
    }

    @Test
    void unknownOutcomeReachesAllCallers() throws Exception {
        List<FutureTask<OptionalLong>> results = groupOfTwo();

        sent.take().result().completeExceptionally(new OutcomeUnknownException("no answer", null));

        results.forEach(result -> assertThatThrownBy(result::get).hasCauseInstanceOf(OutcomeUnknownException.class));
    }

    @Test
    void refusedWriteThatWentAloneIsNotRepeated() throws Exception {
        FutureTask<OptionalLong> result = commit("a");

        sent.take().refuse();

        assertThat(result.get()).isEmpty();
    }

    @Test
    void writesOfTheSameKeyAndLargeOnesGoInBatchesOfTheirOwn() throws Exception {
        var unused = List.of(commit("a"), commit("b"), commit("b"), commit(GroupCommitter.MAX_GROUP_BYTES, "c"));

        sent.take().acknowledge(1);

        assertThat(List.of(sent.take(), sent.take(), sent.take()))
                .extracting(SentBatch::keys)
                .containsExactlyInAnyOrder(List.of("b"), List.of("b"), List.of("c"));
    }

    @Test
    void unansweredWriteDelaysOthersOnlyBriefly() throws Exception {
        committer = new GroupCommitter(this::send, Duration.ofMillis(1), LONG);

        var unused = List.of(commit("a"), commit("b"));

        assertThat(sent.take().keys()).containsExactly("a");
        assertThat(sent.take().keys()).containsExactly("b");
    }

    private List<FutureTask<OptionalLong>> groupOfTwo() throws InterruptedException {
        List<FutureTask<OptionalLong>> results = List.of(commit("a"), commit("b"), commit("c"));
        sent.take().acknowledge(1);
        return results.subList(1, 3);
    }

    private FutureTask<OptionalLong> commit(String... keys) {
        return commit(1, keys);
    }

    /** Begins a write on a thread of its own, and returns when that waits. */
    private FutureTask<OptionalLong> commit(int bytes, String... keys) {
        List<BatchPut> puts = Arrays.stream(keys)
                .map(key -> new BatchPut(key, new byte[bytes], Precondition.ABSENT))
                .toList();
        FutureTask<OptionalLong> result = new FutureTask<>(() -> committer.commit(puts, Deadline.in(LONG, now::get)));
        Thread caller = new Thread(result);
        callers.add(caller);
        caller.start();
        while (caller.isAlive() && caller.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return result;
    }

    private CompletableFuture<OptionalLong> send(List<BatchPut> puts) {
        SentBatch batch = new SentBatch(puts.stream().map(BatchPut::key).toList(), new CompletableFuture<>());
        sent.add(batch);
        return batch.result();
    }
}
