package io.unibus.node.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CachedReadingTest {
    private static final long COST = 10;
    private static final long MAX_AGE = 10_000;

    private long now;
    private int readings;
    private boolean fails;
    private final CachedReading<Integer> cached = new CachedReading<>(this::read, Duration.ofNanos(MAX_AGE), () -> now);

    private Integer read() {
        if (fails) {
            throw new IllegalStateException();
        }
        now += COST;
        return ++readings;
    }

    @Test
    void unchangedSourceIsReadAgainOnlyAtTheMostAge() {
        cached.get();
        now += MAX_AGE - 1;
        assertThat(cached.get()).isEqualTo(1);
        now++;
        assertThat(cached.get()).isEqualTo(2);
    }

    @Test
    void changeIsReadAfterTwentyTimesTheCostOfReading() {
        cached.get();
        cached.changed();
        now += 20 * COST - 1;
        assertThat(cached.get()).isEqualTo(1);
        now++;
        assertThat(cached.get()).isEqualTo(2);
    }

    @Test
    void slowReadingHidesAChangeForTenSecondsAtMost() {
        long second = Duration.ofSeconds(1).toNanos();
        CachedReading<Long> slow = new CachedReading<>(() -> now += 2 * second, Duration.ofMinutes(1), () -> now);
        long first = slow.get();
        slow.changed();
        now += 10 * second;
        assertThat(slow.get()).isGreaterThan(first);
    }

    @Test
    void changeIsNotForgottenWhenReadingFails() {
        cached.get();
        cached.changed();
        now += 20 * COST;
        fails = true;
        assertThatIllegalStateException().isThrownBy(cached::get);
        fails = false;
        assertThat(cached.get()).isEqualTo(2);
    }
}
