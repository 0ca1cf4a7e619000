package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RelayExecutorTest {
    private final Queue<Runnable> woken = new ArrayDeque<>();
    private final RelayExecutor executor = new RelayExecutor(woken::add);
    private final List<Integer> ran = new ArrayList<>();

    @Test
    void burstRunsOnTheFirstThreadThatWakes() {
        IntStream.range(0, 100).forEach(task -> executor.execute(() -> ran.add(task)));
        assertThat(woken).hasSize(1);

        woken.remove().run();

        assertThat(ran).hasSize(100).isSorted();
        assertThat(woken).hasSize(1);
    }

    @Test
    void taskThatBlocksHoldsUpNoOther() {
        executor.execute(() -> {
            woken.remove().run(); // the next thread, while this one is in its task
            ran.add(1);
        });
        executor.execute(() -> ran.add(2));

        woken.remove().run();

        assertThat(ran).containsExactly(2, 1);
    }
}
