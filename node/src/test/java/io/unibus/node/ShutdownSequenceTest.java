package io.unibus.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class ShutdownSequenceTest {
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final ShutdownSequence shutdown = new ShutdownSequence();

    @Test
    void stepsRunInReverseOrder() {
        shutdown.add("lock", HangLimit.DURATION, () -> done.add("lock"));
        shutdown.add("child", HangLimit.DURATION, () -> done.add("child"));
        shutdown.add("http", HangLimit.DURATION, () -> done.add("http"));

        shutdown.run();

        assertThat(done).containsExactly("http", "child", "lock");
    }

    @Test
    void aStepThatFailsKeepsNoOtherFromRunning() {
        shutdown.add("lock", HangLimit.DURATION, () -> done.add("lock"));
        shutdown.add("child", HangLimit.DURATION, () -> {
            throw new IllegalStateException("the child does not end");
        });

        shutdown.run();

        assertThat(done).containsExactly("lock");
    }

    @Test
    void aStepThatHangsIsLeftBehindAfterItsLimit() {
        CountDownLatch never = new CountDownLatch(1);
        shutdown.add("lock", HangLimit.DURATION, () -> done.add("lock"));
        shutdown.add("child", Duration.ofMillis(20), () -> awaitForever(never));

        shutdown.run();

        assertThat(done).containsExactly("lock");
    }

    @Test
    void limitIsTheSumOfThoseOfAllSteps() {
        shutdown.add("lock", Duration.ofSeconds(2), () -> done.add("lock"));
        shutdown.add("child", Duration.ofSeconds(3), () -> done.add("child"));

        assertThat(shutdown.limit()).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void theSecondRunDoesNothing() {
        shutdown.add("lock", HangLimit.DURATION, () -> done.add("lock"));

        shutdown.run();
        shutdown.run();

        assertThat(done).containsExactly("lock");
    }

    @Test
    void nothingIsBegunOnceTheShutdownHas() {
        shutdown.run();

        assertThat(shutdown.hasBegun()).isTrue();
        assertThatThrownBy(() -> shutdown.add("http", HangLimit.DURATION, () -> done.add("http")))
                .isInstanceOf(ShutdownSequence.StoppedException.class);
        assertThat(done).isEmpty();
    }

    private static void awaitForever(CountDownLatch never) {
        try {
            never.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
