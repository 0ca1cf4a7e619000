package io.unibus.streams.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

final class ChoreRunnerTest {
    private static final Chore PASS = new Chore("the queues", "listed");
    private static final Chore TRIM = new Chore("queue a", "trimmed");

    private final Queue<SubstituteLoggingEvent> events = new ConcurrentLinkedQueue<>();
    private final AtomicLong nanos = new AtomicLong();
    private final Semaphore runs = new Semaphore(0);
    private final KeeperServices keepers = new KeeperServices(Duration.ofMillis(1), nanos::get);
    private final ChoreRunner service =
            keepers.create("queue", new EventRecordingLogger(new SubstituteLogger("test", events, false), events));

    @AfterEach
    void end() {
        service.close();
    }

    @Test
    void thirdFailureInARowWarnsOnceWhateverOtherChoresDo() {
        fail(2, this::unavailable);
        service.attempt(TRIM, () -> {});
        fail(2, this::unavailable);
        service.attempt(PASS, () -> {});
        assertThat(logged()).isEmpty();

        fail(1, this::unavailable);
        assertThat(logged()).hasSize(1);
        fail(5, this::unavailable);
        service.attempt(TRIM, () -> {});

        assertThat(logged())
                .containsExactly(
                        "WARN queue a cannot be trimmed now, trying again: no leader",
                        "INFO queue a can be trimmed again");
    }

    @Test
    void failuresOfTheStoreAndBugsAreLeftToOthersToLog() {
        fail(5, () -> {
            throw new StoreUnavailableException("no quorum", null);
        });
        assertThatThrownBy(() -> service.attempt(TRIM, () -> {
                    throw new IllegalStateException("bug");
                }))
                .hasMessage("bug");

        assertThat(logged()).isEmpty();
    }

    @Test
    void failingPassIsRepeatedAndIsNoSuccess() throws InterruptedException {
        assertThat(keepers.sinceSuccess()).isEmpty();
        service.repeat(PASS, Duration.ofDays(1), () -> {
            runs.release();
            unavailable();
        });

        assertThat(ageAfter(Duration.ofHours(2))).hasHours(2);
    }

    @Test
    void failingChoreAgesTheSuccessUntilItSucceedsOrIsGivenUp() throws InterruptedException {
        fail(1, this::unavailable);
        service.repeat(PASS, service.period(), runs::release);
        assertThat(ageAfter(Duration.ofSeconds(7))).hasSeconds(7);

        service.attempt(TRIM, () -> {});
        assertThat(ageAfter(Duration.ofSeconds(7))).isZero();

        fail(1, this::unavailable);
        assertThat(ageAfter(ChoreFailures.RECENT)).isZero();
    }

    @Test
    void wakesDuringARunShareOneFurtherRun() throws InterruptedException {
        AtomicInteger count = new AtomicInteger();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Runnable work = () -> {
            count.incrementAndGet();
            runs.release();
            mayEnd.join();
        };
        service.wake(TRIM, work);
        runs.acquire();

        service.wake(TRIM, work);
        service.wake(TRIM, work);
        mayEnd.complete(true);
        runs.acquire();
        service.wake(PASS, runs::release); // runs after all that waits
        runs.acquire();

        assertThat(count).hasValue(2);
    }

    private void unavailable() {
        throw new StreamUnavailableException("no leader");
    }

    private void fail(int times, Runnable work) {
        for (int i = 0; i < times; i++) {
            assertThat(service.attempt(TRIM, work)).isFalse();
        }
    }

    /** Moves the clock, and waits for a whole pass. */
    private Duration ageAfter(Duration time) throws InterruptedException {
        nanos.addAndGet(time.toNanos());
        runs.drainPermits();
        runs.acquire(2);
        return Objects.requireNonNull(keepers.sinceSuccess().get("queue"));
    }

    private List<String> logged() {
        return events.stream()
                .filter(event -> event.getLevel() != Level.DEBUG)
                .map(event -> event.getLevel() + " "
                        + MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()))
                .toList();
    }
}
