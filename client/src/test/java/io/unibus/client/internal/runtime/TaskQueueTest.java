package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.UnreachableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TaskQueueTest {
    private final ManualRuntime runtime = new ManualRuntime();
    private final List<String> events = new ArrayList<>();
    private final TaskQueue queue = newQueue();

    private TaskQueue newQueue() {
        return new TaskQueue(
                runtime, ClientRuntime.Work.HANDLERS, failure -> events.add(String.valueOf(failure.getMessage())));
    }

    @Test
    void aTaskThatFailsDoesNotStopTheNextOne() {
        queue.add(() -> {
            throw new IllegalStateException("failed");
        });
        queue.add(() -> events.add("second"));
        runtime.runReady();

        assertThat(events).containsExactly("failed", "second");
    }

    @Test
    void aRejectedTaskIsReportedAndRunsBeforeTheNextOne() {
        runtime.rejects = true;
        queue.add(() -> events.add("first"));
        runtime.rejects = false;
        queue.add(() -> events.add("second"));
        runtime.runReady();

        assertThat(events).containsExactly("rejected", "first", "second");
    }

    @Test
    void aTaskThatFailsTransientlyKeepsItsPlace() {
        queue.add(() -> {
            events.add("first");
            if (events.size() < 3) {
                throw new UnreachableException("no node answers");
            }
        });
        queue.add(() -> events.add("second"));
        runtime.pass(Duration.ofSeconds(1));

        assertThat(events).containsExactly("first", "first", "first", "second");
    }

    @Test
    void aTaskThatWaitsForAnEventHoldsUpOnlyLaterOnes() {
        CompletableFuture<Boolean> event = new CompletableFuture<>();
        queue.add(() -> events.add("before"));
        queue.addAfter(event, () -> events.add("waiting"));
        queue.add(() -> events.add("after"));
        runtime.runReady();
        assertThat(events).containsExactly("before");

        event.complete(true);
        runtime.runReady();
        assertThat(events).containsExactly("before", "waiting", "after");
    }

    @Test
    void aLongQueueLetsOthersHaveTheThread() {
        IntStream.range(0, 200).forEach(i -> queue.add(() -> events.add("busy")));
        newQueue().add(() -> events.add("other"));
        runtime.runReady();

        assertThat(events).hasSize(201);
        assertThat(events.indexOf("other")).isLessThan(100);
    }
}
