package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that a ledger whose tables disagree fails the test in which it runs. */
final class LedgerInvariantsTest {
    @Test
    void nextBatchFindsDamage() {
        assertFound("the sum of its parts", (state, job) -> state.space.add(1));
        assertFound("the pinned frames", (state, job) -> state.space.pin(1, 1));
        assertFound("the keys", (state, job) -> state.keys.clear());
        assertFound("miscounts", (state, job) -> state.serviceOf(job).jobs++);
        assertFound("no take can find", (state, job) -> state.serviceOf(job).close(job));
        assertFound("the held jobs", (state, job) -> state.writer(BOB).hold(job));
        assertFound("has no holder", (state, job) -> job.status = LedgerJob.Status.RUNNING);
        assertFound("no attempt left", (state, job) -> job.maxAttempts = 0);
    }

    @Test
    void largeStateIsCheckedAfterSomeBatches() {
        TestLog log = new TestLog();
        log.apply(log.batch(BOB, log.state().lastCut(), Collections.nCopies(1_000, TestLog.job(1))));
        log.state().space.add(1);

        assertThatThrownBy(() -> IntStream.range(0, 8).forEach(batch -> log.write(CAROL)))
                .hasMessageContaining("the sum of its parts");
    }

    /** Damages a ledger that began at a checkpoint with one waiting job. */
    private static void assertFound(String report, BiConsumer<LedgerState, LedgerJob> damage) {
        TestLog log = new TestLog();
        var job = log.submit(TestLog.keyed("key"));
        log.ledger = TestLog.decode(log.sweep().state());
        damage.accept(log.state(), log.get(job));

        assertThatThrownBy(() -> log.write(CAROL))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(report);
    }
}
