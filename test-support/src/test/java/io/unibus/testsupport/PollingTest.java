package io.unibus.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PollingTest {
    private final Polling polling = Polling.everyMillis(1);

    @Test
    void conditionIsCheckedOnThisThreadEvenWithoutTimeLeft() {
        Thread caller = Thread.currentThread();

        assertThat(polling.holdsWithin(
                        Duration.ofSeconds(-1), () -> Thread.currentThread().equals(caller)))
                .isTrue();
    }

    @Test
    void checkThatEndsAfterTheLimitCounts() {
        assertThat(polling.holdsWithin(
                        Duration.ofMillis(2), () -> !polling.holdsWithin(Duration.ofMillis(20), () -> false)))
                .isTrue();
    }

    @Test
    void failureOfAConditionEndsTheWait() {
        assertThatThrownBy(() -> polling.await("the outer", Duration.ofMinutes(1), () -> {
                    polling.await("the inner", Duration.ofMillis(5), () -> false);
                    return true;
                }))
                .isInstanceOf(AssertionError.class)
                .hasMessage("waited 5 ms in vain for the inner");
    }
}
