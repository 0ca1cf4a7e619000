package io.unibus.client.internal.queue.value;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.SharedValue;
import io.unibus.client.job.ValueWatch;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Tells the watches of a program which names have changed. They keep names, and no contents. Thread-safe; closed by its queue. */
public final class ValueWatches implements LedgerObserver {
    /** The number of values that a watch fetches together. */
    private static final int READ_AHEAD = 32;

    private final QueueLog log;
    private final LiveLedger live;

    @GuardedBy("live")
    private final Set<Watch> open = new LinkedHashSet<>();

    public ValueWatches(QueueLog log) {
        this.log = log;
        this.live = log.live();
    }

    ValueWatch open(String prefix) {
        Watch watch = new Watch(prefix);
        synchronized (live) {
            open.add(watch);
            watch.compareAll();
        }
        return watch;
    }

    public boolean isAnyOpen() {
        synchronized (live) {
            return !open.isEmpty();
        }
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        synchronized (live) {
            for (Watch watch : open) {
                for (QueueRecord record : counted.map(QueueBatch::records).orElse(List.of())) {
                    if (record instanceof QueueRecord.Value value
                            && value.name().startsWith(watch.prefix)) {
                        watch.compare(value.name());
                    }
                }
            }
        }
    }

    @Override
    public void caughtUp() {
        synchronized (live) {
            open.forEach(Watch::compareAll);
        }
    }

    /** Ends all waits. Call it after the ledger was closed. */
    public void close() {
        synchronized (live) {
            open.forEach(watch -> watch.event.complete(true));
        }
    }

    /** One watch. The ledger's monitor guards its fields. */
    private final class Watch implements ValueWatch {
        final String prefix;

        /** The versions that the program has got. */
        final Map<String, Long> told = new HashMap<>();

        final Set<String> changed = new LinkedHashSet<>();
        CompletableFuture<Boolean> event = new CompletableFuture<>();
        long reads;

        Watch(String prefix) {
            this.prefix = prefix;
        }

        void compareAll() {
            List.copyOf(changed).forEach(this::compare);
            told.keySet().forEach(this::compare);
            live.state().valuesWith(prefix).forEach(value -> compare(value.name()));
        }

        void compare(String name) {
            if (live.state().value(name).map(LedgerValue::version).equals(Optional.ofNullable(told.get(name)))) {
                changed.remove(name);
            } else {
                changed.add(name);
                event.complete(true);
            }
        }

        @Override
        public Optional<ValueChange> next(Duration limit) {
            long end = live.clock().now()
                    + (limit.compareTo(BoundedWaits.FOR_EVER) < 0 ? limit : BoundedWaits.FOR_EVER).toNanos();
            while (true) {
                CompletableFuture<Boolean> awaited = new CompletableFuture<>();
                Optional<String> name;
                Optional<LedgerValue> value;
                synchronized (live) {
                    if (!open.contains(this)) {
                        return Optional.empty();
                    }
                    live.requireOpen();
                    event = awaited;
                    name = live.isCurrent() ? changed.stream().findFirst() : Optional.empty();
                    value = name.flatMap(live.state()::value);
                    if (value.isPresent() && reads++ % READ_AHEAD == 0) {
                        readAhead();
                    }
                }
                if (name.isPresent()) {
                    return Optional.of(tell(name.get(), value.flatMap(found -> ValueContents.fetch(log, found))));
                }
                if (!log.host()
                        .runtime()
                        .await(
                                awaited,
                                Duration.ofNanos(Math.max(0, end - live.clock().now())))) {
                    throw new CallException(CallException.DEADLINE, "no value has changed within the limit");
                }
            }
        }

        private void readAhead() {
            changed.stream()
                    .limit(READ_AHEAD)
                    .flatMap(name -> live.state().value(name).stream())
                    .forEach(value -> {
                        var unused = log.records().read(value.record());
                    });
        }

        private ValueChange tell(String name, Optional<SharedValue> value) {
            synchronized (live) {
                value.ifPresentOrElse(found -> told.put(name, found.version()), () -> told.remove(name));
                changed.remove(name); // so that a busy name goes behind the others
                compare(name);
            }
            return new ValueChange(name, value);
        }

        @Override
        public void close() {
            synchronized (live) {
                open.remove(this);
                event.complete(true);
            }
        }
    }
}
