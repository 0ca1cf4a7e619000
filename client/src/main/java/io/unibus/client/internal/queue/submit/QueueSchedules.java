package io.unibus.client.internal.queue.submit;

import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.internal.queue.cron.CronLine;
import io.unibus.client.internal.queue.cron.CronText;
import io.unibus.client.internal.queue.ledger.LedgerSchedule;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.upkeep.QueueIdling;
import io.unibus.client.internal.queue.view.QueueRefusals;
import io.unibus.client.internal.queue.view.QueueViews;
import io.unibus.client.internal.queue.worker.ScheduleTicker;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSchedule;
import io.unibus.protocol.MalformedException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/** Stores, lists and removes the schedules of a queue. The {@link ScheduleTicker} starts their jobs. Thread-safe. */
public final class QueueSchedules {
    /** A full queue would apply the removal of a schedule, and then refuse the new one. */
    private static final double MAX_FULLNESS_TO_REPLACE = 0.75;

    private final QueueLog log;
    private final LiveLedger live;
    private final QueueIdling idling;
    private final QueueViews views;
    private final QueueResults results;
    private final QueueSubmitter submitter;

    public QueueSchedules(
            QueueLog log, QueueIdling idling, QueueViews views, QueueResults results, QueueSubmitter submitter) {
        this.log = log;
        this.live = log.live();
        this.idling = idling;
        this.views = views;
        this.results = results;
        this.submitter = submitter;
    }

    public JobSchedule put(String name, String cron, ZoneId zone, JobRequest given) {
        JobRequest request = withGroupToSkip(name, given);
        log.host().epochs().ownRights().requireCall(request.service());
        if (request.ifBusy() != IfBusy.REPLACE
                && (request.delay().isPresent() || request.at().isPresent())) {
            throw new MalformedException(
                    "schedule", "its jobs cannot have a delay or a time, since the cron line sets their times");
        }
        JobRequests.requireSupported(log.host(), request);
        submitter.requireTime();
        Instant now = log.host().runtime().instant();
        CronText stored = CronText.ofTyped(cron, zone);
        Instant first = CronLine.parse(QueueLimits.requireName("cron", stored.line()), stored.zone())
                .after(now)
                .orElseThrow(() -> new MalformedException("cron", "the line never ticks again"));
        QueueContent content = log.files().store(request, BoundedWaits.TIMEOUT);
        QueueRecord.Schedule record = new QueueRecord.Schedule(
                name, stored.line(), stored.zone(), JobRequests.toRecord(log.host(), request.at(first), content, now));
        QueueRefusals.isApplied(log, submitter.write(replacing(record), content).verdict());
        return idling.atEnd(state ->
                        Optional.ofNullable(state.schedules().get(name)).map(views::scheduleOf))
                .orElseThrow(() ->
                        new OutcomeUnknownException("the schedule was stored, and a member has removed it at once"));
    }

    /** Gives a schedule that skips ticks a group of its own, unless it has one. */
    private static JobRequest withGroupToSkip(String name, JobRequest request) {
        return request.ifBusy() != IfBusy.WAIT && request.group().isEmpty()
                ? request.group(QueueLimits.requireName("schedule", name))
                : request;
    }

    /** Removes the stored schedule first if a wrong clock has put off its next tick, which the ledger would keep. */
    private PendingWrite replacing(QueueRecord.Schedule record) {
        PendingWrite alone = PendingWrite.of(record);
        idling.awaitStart();
        synchronized (live) {
            LedgerSchedule old = live.state().schedules().get(record.name());
            if (old == null
                    || live.state().space().fullness() > MAX_FULLNESS_TO_REPLACE
                    || !ScheduleTicker.isPutOff(old, log.host().runtime().instant())) {
                return alone;
            }
        }
        PendingWrite both = PendingWrite.of(new QueueRecord.Unschedule(record.name()));
        return both.offer(record, QueueBatch.MAX_RECORD_BYTES) ? both : alone;
    }

    public List<JobSchedule> list() {
        return idling.atEnd(state ->
                state.schedules().values().stream().map(views::scheduleOf).toList());
    }

    public Optional<JobRequest> requestOf(String name) {
        return idling.atEnd(state -> Optional.ofNullable(state.schedules().get(name)))
                .flatMap(schedule -> BoundedWaits.awaitRead(
                                log.host().runtime(),
                                log.records().read(schedule.source().record()),
                                "schedule " + name,
                                results::isReading)
                        .flatMap(signed -> JobRequests.fromSchedule(
                                schedule, signed, log.host().files())));
    }

    public boolean remove(String name) {
        idling.awaitStart();
        return QueueRefusals.write(log, new QueueRecord.Unschedule(name));
    }
}
