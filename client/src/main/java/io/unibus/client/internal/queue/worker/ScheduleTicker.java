package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.queue.cron.CronLine;
import io.unibus.client.internal.queue.ledger.LedgerSchedule;
import io.unibus.client.internal.queue.log.LeaseClock;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Writes the ticks of the schedules whose jobs this client would run. The ledger counts the first record of each. Thread-safe. */
public final class ScheduleTicker implements LedgerObserver {
    /** The delay up to which a tick is late and not missed, in milliseconds. */
    private static final long MAX_LATENESS = 5_000;

    /** The time after which a tick without effect is written again, as when the queue is full. */
    private static final long RETRY_DELAY = Duration.ofSeconds(10).toNanos();

    /** The most that two clocks differ which a node accepts. */
    private static final Duration CLOCK_SPREAD = Duration.ofMinutes(1);

    private static final long CHECK_INTERVAL = Duration.ofMinutes(10).toNanos();

    private record WrittenTick(Optional<PendingWrite> write, long retryAt) {}

    private final QueueLog log;
    private final LiveLedger live;
    private final QueueWorkers workers;

    @GuardedBy("live")
    private final Map<LedgerSchedule, WrittenTick> written = new HashMap<>();

    @GuardedBy("live")
    private long checkAt;

    public ScheduleTicker(QueueLog log, QueueWorkers workers) {
        this.log = log;
        this.live = log.live();
        this.workers = workers;
    }

    @Override
    public void review() {
        synchronized (live) {
            if (!live.isListening() || !workers.hasServices() || !log.host().knowsTime()) {
                return;
            }
            Map<String, LedgerSchedule> schedules = live.state().schedules();
            written.keySet().removeIf(schedule -> !schedule.equals(schedules.get(schedule.name())));
            for (LedgerSchedule schedule : schedules.values()) {
                if (workers.worksOn(schedule.source())
                        && live.clock().isPast(schedule.next())
                        && isUnwritten(schedule)) {
                    written.put(schedule, write(schedule));
                }
            }
            if (live.clock().now() >= checkAt) {
                checkAt = live.clock().now() + CHECK_INTERVAL;
                schedules.values().forEach(this::warnIfPutOff);
            }
        }
    }

    @GuardedBy("live")
    private boolean isUnwritten(LedgerSchedule schedule) {
        WrittenTick last = written.get(schedule);
        return last == null
                || (last.write().filter(PendingWrite::isOver).isPresent()
                        && live.clock().isDue(last.retryAt()));
    }

    private WrittenTick write(LedgerSchedule schedule) {
        try {
            QueueRecord tick = new QueueRecord.Tick(
                    schedule.name(), schedule.source().record().id(), schedule.next(), tickAfter(schedule));
            return new WrittenTick(
                    Optional.of(log.writer().write(tick)), live.clock().now() + RETRY_DELAY);
        } catch (MalformedException e) {
            ClientLog.warn(
                    "this worker cannot read the {0} of a schedule of {1}, and leaves it to others",
                    e.what(), schedule.source().terms().service());
            return new WrittenTick(Optional.empty(), LeaseClock.NEVER);
        }
    }

    /** Returns the next tick that was not missed. */
    private long tickAfter(LedgerSchedule schedule) {
        long now = log.host().runtime().millis();
        long from = now - schedule.next() > MAX_LATENESS ? now : schedule.next();
        return CronLine.parse(schedule.cron(), schedule.zone())
                .after(Instant.ofEpochMilli(from))
                .map(Instant::toEpochMilli)
                .orElse(BinaryInput.LAST_TIME);
    }

    private void warnIfPutOff(LedgerSchedule schedule) {
        if (workers.worksOn(schedule.source())
                && isPutOff(schedule, log.host().runtime().instant())) {
            ClientLog.warn(
                    "a wrong clock has put off a schedule of {0} until {1}: store the schedule again",
                    schedule.source().terms().service(), Instant.ofEpochMilli(schedule.next()));
        }
    }

    /** Returns whether a schedule would skip ticks of its line, because a clock that was ahead has chosen its next one. */
    public static boolean isPutOff(LedgerSchedule schedule, Instant now) {
        try {
            return CronLine.parse(schedule.cron(), schedule.zone())
                    .after(now.plus(CLOCK_SPREAD))
                    .filter(tick -> tick.toEpochMilli() < schedule.next())
                    .isPresent();
        } catch (MalformedException e) {
            return false;
        }
    }
}
