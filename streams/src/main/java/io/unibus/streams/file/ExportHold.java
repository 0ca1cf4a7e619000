package io.unibus.streams.file;

import io.unibus.store.thread.PeriodicService;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.streams.keeper.IdleWatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the nodes from freeing files while an export runs. It can lapse, and cannot be taken on a full disk, so its owner must check
 * what it reads. Closed by whoever took it.
 */
final class ExportHold implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ExportHold.class);
    private static final String PREFIX = "hold.";
    private static final Duration LIFETIME = Duration.ofMinutes(2);
    private static final Duration PERIOD = Duration.ofSeconds(20);

    private record Renewal(String key, long sequence) {}

    private final String key = PREFIX + UUID.randomUUID();
    private final PeriodicService worker = new PeriodicService("file-hold", log);
    private final FileStreams storage;
    private final InstantSource clock;
    private volatile Instant renewedAt;
    private volatile boolean hadGap;
    private volatile boolean wasWritten;

    private ExportHold(FileStreams storage, InstantSource clock) {
        this.storage = storage;
        this.clock = clock;
        this.renewedAt = clock.instant();
    }

    static ExportHold take(FileStreams storage, InstantSource clock) {
        ExportHold hold = new ExportHold(storage, clock);
        hold.renew();
        hold.worker.repeat("the hold on the files", PERIOD, () -> PERIOD, hold::renew);
        return hold;
    }

    /** Returns a test of whether any export runs, which also removes the holds of those that have died. */
    static BooleanSupplier watch(FileStreams storage, LongSupplier nanoTime) {
        IdleWatch<Renewal> renewals = new IdleWatch<>(LIFETIME, nanoTime);
        return () -> {
            List<Renewal> present = renewalsIn(storage);
            Set<Renewal> dead = renewals.idleAmong(present);
            dead.forEach(hold -> storage.records().purge(List.of(hold.key()), hold.sequence()));
            return dead.size() < present.size();
        };
    }

    private static List<Renewal> renewalsIn(FileStreams storage) {
        List<String> keys = new ArrayList<>();
        storage.records().list(PREFIX + "*", Freshness.CONFIRMED, keys::add);
        List<Renewal> renewals = new ArrayList<>();
        for (String key : keys) {
            storage.records()
                    .get(List.of(key), Freshness.CONFIRMED)
                    .orElseThrow()
                    .values()
                    .forEach(hold -> renewals.add(new Renewal(key, hold.sequence())));
        }
        return renewals;
    }

    boolean hasLapsed() {
        return renewedAt.plus(LIFETIME).isBefore(clock.instant()) || hadGap;
    }

    private void renew() {
        try {
            if (storage.exists()) {
                wasWritten = true;
                storage.records().put(Map.of(key, new byte[1]));
            }
            hadGap = hasLapsed();
            renewedAt = clock.instant();
        } catch (StreamUnavailableException e) {
            log.debug("the hold on the files was not renewed: {}", e.getMessage());
        }
    }

    @Override
    public void close() {
        worker.close();
        try {
            if (wasWritten) {
                storage.records().purge(List.of(key), storage.records().list(key, Freshness.ANY, found -> {}));
            }
        } catch (StreamUnavailableException e) {
            log.debug("the hold on the files is left to expire: {}", e.getMessage());
        }
    }
}
