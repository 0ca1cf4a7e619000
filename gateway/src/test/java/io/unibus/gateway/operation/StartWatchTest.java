package io.unibus.gateway.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class StartWatchTest {
    private final StartWatch watch = new StartWatch(Duration.ofSeconds(30));

    @Test
    void stuckProgramGetsNoPatienceUntilItsNextSignOfLife() throws Exception {
        assertThat(watch.await(startAfter(31, () -> {}), () -> false, false)).isFalse();
        assertThat(watch.await(startAfter(3, () -> {}), () -> false, false)).isFalse();
        watch.noteLife();
        assertThat(watch.await(startAfter(29, () -> {}), () -> false, false)).isTrue();
    }

    @Test
    void jobWaitsWhileOthersStartOrItsContentIsFetched() throws Exception {
        assertThat(watch.await(startAfter(100, watch::noteLife), () -> false, false))
                .isTrue();
        assertThat(watch.await(startAfter(100, () -> {}), () -> false, true)).isTrue();
    }

    @Test
    void handlerThatHasStartedMayRunForLong() throws Exception {
        assertThat(watch.await(startAfter(100, () -> {}), () -> true, false)).isTrue();
    }

    /** Returns a start whose waits take only simulated time. */
    private static CompletableFuture<Boolean> startAfter(int seconds, Runnable meanwhile) {
        return new CompletableFuture<>() {
            private long waited;

            @Override
            public Boolean get(long timeout, TimeUnit unit) throws TimeoutException {
                waited += unit.toSeconds(timeout);
                meanwhile.run();
                if (waited < seconds) {
                    throw new TimeoutException();
                }
                return true;
            }
        };
    }
}
