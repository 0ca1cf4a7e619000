package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.HistoryPolicy;
import java.time.Duration;
import java.util.List;

/** Resizes of two queues that other work uses. Each resize that was acknowledged holds, also after a restore. */
final class ResizeTraffic implements PeerTraffic {
    /** Keeps a queue below 8 MiB, so that its log is still trimmed often. */
    private static final long SMALL_STEP = 1 << 10;

    /** Soon makes the nodes enlarge a log. */
    private static final long LARGE_STEP = 1 << 20;

    private static final long LARGEST = 32 << 20;

    private final BusRoom small;
    private final BusRoom large;
    private volatile int resizes;

    /** Takes the queues as their owner, the first peer, has them. */
    ResizeTraffic(BusRoom small, BusRoom large) {
        this.small = small;
        this.large = large;
    }

    @Override
    public Duration pause() {
        return Duration.ofSeconds(8);
    }

    @Override
    public void attempt(int peer, String text) {
        if (peer == 0) {
            int number = resizes + 1;
            for (BusRoom queue : List.of(small, large)) {
                HistoryPolicy wanted = limitsOf(queue, number);
                assertThat(Retries.value("resize " + number, PeerWorkload.LIMIT, () -> queue.resize(present -> wanted)))
                        .isEqualTo(wanted);
            }
            resizes = number;
        }
    }

    private HistoryPolicy limitsOf(BusRoom queue, int number) {
        HistoryPolicy first = QueueTraffic.POLICY.history().orElseThrow();
        long step = queue.equals(small) ? SMALL_STEP : LARGE_STEP;
        return new HistoryPolicy(
                first.maxAge().plusHours(number % 2), Math.min(LARGEST, first.maxBytes() + number * step));
    }

    @Override
    public String judge(UnibusClient latecomer) {
        judgeRestored(latecomer);
        return 2 * resizes + " resizes";
    }

    @Override
    public void judgeRestored(UnibusClient reader) {
        for (BusRoom queue : List.of(small, large)) {
            assertThat(reader.room(queue.id()).info().policy().history()).contains(limitsOf(queue, resizes));
        }
    }
}
