package io.unibus.client.internal.queue.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class GaugeCacheTest {
    private final Queue<Runnable> readings = new ArrayDeque<>();
    private long now = -7;
    private int count;
    private final GaugeCache cache =
            new GaugeCache(() -> new GaugeCache.Gauges("reading " + ++count, 100_000), readings::add, () -> now);

    @Test
    void scrapesShareTheReadingOfALongBacklog() {
        assertThat(cache.refresh()).isSameAs(cache.refresh());
        readings.remove().run();

        now += Duration.ofSeconds(9).toNanos();
        assertThat(cache.refresh()).isDone();
        assertThat(readings).isEmpty();

        now += Duration.ofSeconds(1).toNanos();
        assertThat(cache.refresh()).isNotDone();
        readings.remove().run();
        assertThat(cache.text()).isEqualTo("reading 2");
    }

    @Test
    void aReadingStandsInForALateOneUntilItIsOld() {
        assertThat(cache.refresh()).isNotDone();
        assertThat(cache.text()).isEmpty();
        readings.remove().run();

        now += Duration.ofMinutes(2).toNanos();
        assertThat(cache.refresh()).isNotDone();
        assertThat(cache.text()).isEqualTo("reading 1");

        now += Duration.ofMinutes(2).toNanos();
        assertThat(cache.text()).isEmpty();
    }
}
