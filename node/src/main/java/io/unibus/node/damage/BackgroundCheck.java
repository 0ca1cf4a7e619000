package io.unibus.node.damage;

import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the whole disk at a limited rate: soon after the start, and then again and again. Closed by whoever started it. */
final class BackgroundCheck implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackgroundCheck.class);
    private static final long BYTES_PER_SECOND = 16L << 20;
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);
    private static final Duration MIN_PAUSE = Duration.ofMinutes(5);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);
    private static final int FAILURES_TO_WARN = 3;

    /** The pause is this many times as long as the pass before it. */
    private static final int PAUSE_FACTOR = 30;

    private final DiskCheck check;
    private final Optional<Duration> period;
    private final PeriodicService service = new PeriodicService("disk-check", log);
    private Duration pause = AFTER_FAILURE;
    private int failures;

    /** @param period replaces all pauses */
    BackgroundCheck(DiskCheck check, Optional<Duration> period) {
        this.check = check;
        this.period = period;
    }

    void start() {
        service.repeat("the disk", FIRST_PAUSE, () -> period.orElse(pause), this::pass);
    }

    private void pass() throws InterruptedException {
        long begun = System.nanoTime();
        long[] last = {0, begun};
        DiskCheck.Result result = check.run(stream -> true, (done, total) -> {
            // Each step waits for its own bytes, so that a slow moment is not made up for.
            long due = TimeUnit.SECONDS.toNanos(done - last[0]) / BYTES_PER_SECOND;
            TimeUnit.NANOSECONDS.sleep(due - (System.nanoTime() - last[1]));
            last[0] = done;
            last[1] = System.nanoTime();
        });
        Duration took = Duration.ofNanos(System.nanoTime() - begun);
        log.debug("{} bytes of the disk were checked in {}, all but {}", result.bytes(), took, result.unchecked());
        failures = result.unchecked().isEmpty() ? 0 : failures + 1;
        if (failures == FAILURES_TO_WARN) {
            log.warn("the disk is not fully checked: {}", result.unchecked().get(0));
        }
        boolean triesSoon = failures > 0 && failures < FAILURES_TO_WARN;
        Duration least = triesSoon ? AFTER_FAILURE : MIN_PAUSE;
        Duration share = took.multipliedBy(triesSoon ? 1 : PAUSE_FACTOR);
        pause = share.compareTo(least) > 0 ? share : least;
    }

    @Override
    public void close() {
        service.close();
    }
}
