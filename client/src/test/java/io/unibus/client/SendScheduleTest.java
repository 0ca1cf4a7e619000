package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SendScheduleTest {
    private static final long PAUSE = SendSchedule.PAUSE.toNanos();
    private static final long DELAY = SendSchedule.CONFIRMATION_DELAY.toNanos();

    private long now = Long.MAX_VALUE - PAUSE / 2; // the clock may overflow
    private final SendSchedule schedule = new SendSchedule(() -> now);

    @Test
    void aPublisherSendsOnlyShortMessages() {
        assertThat(schedule.isForPublisher(SendSchedule.SHORT_MESSAGE)).isTrue();
        assertThat(schedule.isForPublisher(SendSchedule.SHORT_MESSAGE + 1)).isFalse();
    }

    @Test
    void aPublisherSendsNoMessageOfABurst() {
        schedule.sent();
        now += PAUSE - 1;
        assertThat(schedule.isForPublisher(1)).isFalse();
        now++;
        assertThat(schedule.isForPublisher(1)).isTrue();
    }

    @Test
    void theFirstFrameIsConfirmedAtOnce() {
        assertThat(schedule.nanosUntilConfirmation()).isEqualTo(Long.MAX_VALUE);
        schedule.sent();
        assertThat(schedule.nanosUntilConfirmation()).isZero();
    }

    @Test
    void furtherFramesDoNotPutOffADelayedConfirmation() {
        schedule.confirmed(false);
        schedule.sent();
        now += DELAY - 1;
        schedule.sent();
        assertThat(schedule.nanosUntilConfirmation()).isOne();
        now += 2;
        assertThat(schedule.nanosUntilConfirmation()).isZero();
    }

    @Test
    void aDelayCanBeEnded() {
        schedule.confirmed(false);
        schedule.sent();
        schedule.confirmNow();
        assertThat(schedule.nanosUntilConfirmation()).isZero();
    }

    @Test
    void confirmationsAreNoLongerDelayedOnceAReceiptWasAwaited() {
        schedule.confirmed(false);
        schedule.sent();
        schedule.confirmed(true);
        assertThat(schedule.nanosUntilConfirmation()).isEqualTo(Long.MAX_VALUE);
        schedule.sent();
        assertThat(schedule.nanosUntilConfirmation()).isZero();
    }
}
