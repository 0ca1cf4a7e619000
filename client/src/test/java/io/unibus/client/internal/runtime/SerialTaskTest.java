package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.UnreachableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class SerialTaskTest {
    private final ManualRuntime runtime = new ManualRuntime();
    private final List<Long> runsAtMillis = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final Queue<Runnable> script = new ArrayDeque<>();
    private final SerialTask task = new SerialTask(runtime, ClientRuntime.Work.REQUESTS, this::attempt, failures::add);

    private void attempt() {
        runsAtMillis.add(runtime.elapsed().toMillis());
        Optional.ofNullable(script.poll()).ifPresent(Runnable::run);
    }

    private static void findNoNode() {
        throw new UnreachableException("no node answers");
    }

    @Test
    void requestsBeforeARunAreServedTogether() {
        task.request();
        task.request();
        runtime.runReady();

        assertThat(runsAtMillis).hasSize(1);
    }

    @Test
    void aRequestDuringARunCausesAnotherAfterIt() {
        script.add(() -> {
            task.request();
            runtime.runReady(); // as another thread would
            assertThat(runsAtMillis).hasSize(1);
            assertThat(task.isRunning()).isTrue();
        });
        task.request();
        runtime.runReady();

        assertThat(failures).isEmpty();
        assertThat(runsAtMillis).hasSize(2);
        assertThat(task.isRunning()).isFalse();
    }

    @Test
    void aTransientFailureIsRepeatedAfterADelayThatRequestsDoNotShorten() {
        script.add(SerialTaskTest::findNoNode);
        task.request();
        runtime.runReady();
        task.request();
        runtime.pass(Duration.ofMinutes(1));

        assertThat(runsAtMillis).containsExactly(0L, 150L);
        assertThat(failures).isEmpty();
    }

    @Test
    void theCauseOfARetryIsKnownUntilTheTaskSucceeds() {
        script.add(() -> {
            throw new UnreachableException("the node has no quorum");
        });
        task.request();
        runtime.runReady();
        assertThat(runtime.retries().describeOr("none")).isEqualTo("the node has no quorum");

        runtime.pass(Duration.ofMinutes(1));
        assertThat(runtime.retries().describeOr("none")).isEqualTo("none");
    }

    @Test
    void delaysGrowToTwoSecondsAndBeginAnewAfterASuccess() {
        script.addAll(Collections.nCopies(30, SerialTaskTest::findNoNode));
        task.request();
        runtime.pass(Duration.ofMinutes(1));
        assertThat(runsAtMillis.get(30) - runsAtMillis.get(29)).isEqualTo(2_000);

        script.add(SerialTaskTest::findNoNode);
        task.request();
        runtime.pass(Duration.ofMinutes(1));
        assertThat(runsAtMillis).endsWith(60_000L, 60_150L);
    }

    @Test
    void anotherFailureIsReportedAndNotRepeated() {
        Error error = new LinkageError("broken");
        script.add(() -> {
            throw error;
        });
        task.request();
        runtime.pass(Duration.ofMinutes(1));

        assertThat(failures).containsExactly(error);
        assertThat(runsAtMillis).hasSize(1);
    }

    @Test
    void jitterSpreadsADelayFromAHalfToOneAndAHalf() {
        assertThat(new RetryBackoff(Duration.ofSeconds(2), () -> 0).next()).hasMillis(75);
        assertThat(new RetryBackoff(Duration.ofSeconds(2), () -> 1).next()).hasMillis(225);
    }
}
