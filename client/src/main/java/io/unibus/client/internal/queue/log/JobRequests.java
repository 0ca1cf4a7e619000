package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.queue.ledger.LedgerSchedule;
import io.unibus.client.internal.queue.record.BusyRule;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.TeamTerms;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Converts between a program's requests and the records of jobs. */
public final class JobRequests {
    private JobRequests() {}

    /** Returns the terms of a request, without the marks that it has chosen its attempts or its backoff. */
    public static JobTerms termsOf(JobRequest request) {
        return termsOf(request, /* marksChoices= */ false);
    }

    /**
     * Refuses a request that is malformed or that the queue cannot take, before anything is uploaded for it.
     *
     * @throws io.unibus.client.ProblemException {@code queue-not-upgraded}
     */
    public static void requireSupported(QueueHost host, JobRequest request) {
        if (termsOf(request).needsSecondRules()) {
            host.requireSecondRules("tenants, tags, debounce and if-busy");
        }
    }

    private static JobTerms termsOf(JobRequest request, boolean marksChoices) {
        return new JobTerms(
                request.service(),
                request.lease().toMillis(),
                request.attempts(),
                request.priority(),
                request.key().orElse(""),
                request.group().orElse(""),
                new TeamTerms(
                        request.tenant().orElse(""),
                        request.tags(),
                        BusyRule.valueOf(request.ifBusy().name()),
                        request.maxDelay().orElse(Duration.ZERO).toMillis(),
                        marksChoices && request.hasChosenAttempts(),
                        marksChoices && request.backoff().isPresent()));
    }

    public static QueueRecord.Submit toRecord(QueueHost host, JobRequest request, QueueContent content, Instant now) {
        requireSupported(host, request);
        long due = request.at()
                .or(() -> request.delay().map(now::plus))
                .filter(now::isBefore)
                .map(Instant::toEpochMilli)
                .orElse(0L);
        return new QueueRecord.Submit(
                termsOf(request, host.hasSecondRules()),
                due,
                request.timeLimit().orElse(Duration.ZERO).toMillis(),
                request.backoff().map(Duration::toMillis).orElse(QueueRecord.Submit.DEFAULT_BACKOFF),
                request.headers(),
                content);
    }

    /** Returns the request of a schedule without a time, if the record is the one that the ledger describes. */
    public static Optional<JobRequest> fromSchedule(
            LedgerSchedule schedule, FrameCache.SignedRecord signed, HeldFiles files) {
        if (signed.record() instanceof QueueRecord.Schedule record
                && record.name().equals(schedule.name())
                && signed.sender().equals(schedule.source().submitter())
                && record.job().terms().equals(schedule.source().terms())
                && signed.rights().mayCall(record.job().terms().service())) {
            QueueRecord.Submit job = record.job();
            return Optional.of(fromRecord(
                    new QueueRecord.Submit(
                            job.terms(), 0, job.timeLimit(), job.backoff(), job.headers(), job.content()),
                    files));
        }
        return Optional.empty();
    }

    public static JobRequest fromRecord(QueueRecord.Submit record, HeldFiles files) {
        JobTerms terms = record.terms();
        TeamTerms team = terms.team();
        JobRequest request = JobRequest.to(terms.service())
                .content(QueueFiles.contentOf(record.content(), files, BoundedWaits.TIMEOUT))
                .lease(Duration.ofMillis(terms.leaseMillis()))
                .ifBusy(IfBusy.valueOf(team.ifBusy().name()))
                .priority(terms.priority());
        request = record.hasOwnBackoff() ? request.backoff(Duration.ofMillis(record.backoff())) : request;
        request = record.content().file().isEmpty() ? request : request.inlineLimit(0);
        request = terms.key().isEmpty() ? request : request.key(terms.key());
        request = terms.group().isEmpty() ? request : request.group(terms.group());
        request = record.due() == 0 ? request : request.at(Instant.ofEpochMilli(record.due()));
        request = record.timeLimit() == 0 ? request : request.timeLimit(Duration.ofMillis(record.timeLimit()));
        request = terms.hasOwnAttempts() ? request.attempts(terms.attempts()) : request;
        request = team.tenant().isEmpty() ? request : request.tenant(team.tenant());
        request = team.maxDelay() == 0 ? request : request.maxDelay(Duration.ofMillis(team.maxDelay()));
        for (Map.Entry<String, String> tag : team.tags().entrySet()) {
            request = request.tag(tag.getKey(), tag.getValue());
        }
        for (Map.Entry<String, String> header : record.headers().entrySet()) {
            request = request.header(header.getKey(), header.getValue());
        }
        return request;
    }
}
