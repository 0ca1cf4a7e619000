package io.unibus.gateway.view;

import io.unibus.client.internal.run.RunHost;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSchedule;
import io.unibus.client.job.QueueStats;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Jobs, schedules and the counts of a queue, as the protocol shows them. */
public final class JobViews {
    private JobViews() {}

    public static JsonMap job(JobDetails job) {
        return JsonViews.job(job.info())
                .withAll(Json.object()
                        .with("phase", JsonViews.word(job.phase()))
                        .with("priority", job.priority())
                        .withOptional("group", job.group())
                        .withOptional("schedule", job.schedule())
                        .withOptional("due_at", job.due().map(Instant::toString))
                        .withOptional("ended_at", job.ended().map(Instant::toString))
                        .with("cancelling", job.isCancelling())
                        .withOptional("progress", job.progress())
                        .with("steps", JsonViews.list(job.steps(), Json::of))
                        .with("errors", JsonViews.list(job.errors(), JobViews::error))
                        .withOptional("cancelled_by", job.cancelledBy().map(Endpoint::nkey))
                        .withOptional("cancelled_by_name", job.cancelledByName().map(MemberName::value))
                        .withOptional("replaced_by", job.replacedBy())
                        .withOptional("retry_until", job.retryUntil().map(Instant::toString))
                        .withOptional("undo", job.undo().map(JsonViews::word)))
                .withAll(labels(job.tenant(), job.tags(), job.tick()))
                .withAll(flow(job));
    }

    private static JsonMap labels(Optional<String> tenant, Map<String, String> tags, Optional<Instant> tick) {
        JsonMap fields = Json.object().withOptional("tenant", tenant).withOptional("tick", tick.map(Instant::toString));
        return tags.isEmpty() ? fields : fields.with("tags", JsonViews.headers(tags));
    }

    /** Returns the fields of children and signals. Most jobs have none, so empty lists are left out. */
    private static JsonMap flow(JobDetails job) {
        JsonMap fields = Json.object()
                .withOptional("parent", job.parent())
                .withOptional("waits_for", job.waitsFor().map(JsonViews::word))
                .withOptional("awaited_signal", job.awaitedSignal())
                .withOptional("stuck", job.stuck());
        List<JobDetails.ChildInfo> children = job.children();
        List<JobDetails.SignalInfo> signals = job.signals();
        if (!children.isEmpty()) {
            fields = fields.with("children", JsonViews.list(children, JobViews::child))
                    .with("child_counts", childCounts(job.childCounts()));
        }
        return signals.isEmpty() ? fields : fields.with("signals", JsonViews.list(signals, JobViews::signal));
    }

    private static JsonMap childCounts(JobDetails.ChildCounts counts) {
        return Json.object()
                .with("open", counts.open())
                .with("done", counts.done())
                .with("failed", counts.failed())
                .with("total", counts.total());
    }

    private static JsonMap child(JobDetails.ChildInfo child) {
        return Json.object()
                .with("name", child.name())
                .with("id", child.id())
                .with("phase", JsonViews.word(child.phase()))
                .withOptional("error", child.error());
    }

    static JsonMap signal(JobDetails.SignalInfo signal) {
        return Json.object()
                .with("name", signal.name())
                .with("sender", signal.sender().nkey())
                .withOptional("sender_name", signal.senderName().map(MemberName::value));
    }

    private static JsonMap error(JobDetails.AttemptError error) {
        return Json.object()
                .with("attempt", error.attempt())
                .with("failed_at", error.time().toString())
                .with("code", error.code())
                .with("message", error.text());
    }

    public static JsonMap content(JobRequest job, boolean takesFiles) {
        JsonMap fields = FileViews.content(job.content(), takesFiles)
                .with("headers", JsonViews.headers(job.headers()))
                .with("lease_ms", job.lease().toMillis());
        return withMillis(withMillis(fields, "time_limit_ms", job.timeLimit()), "backoff_ms", job.backoff());
    }

    public static JsonMap result(JobResult result, boolean takesFiles) {
        return FileViews.content(result.content(), takesFiles)
                .with("worker", result.worker().nkey())
                .with("attempt", result.attempt());
    }

    private static JsonMap withMillis(JsonMap fields, String name, Optional<Duration> duration) {
        return duration.map(given -> fields.with(name, given.toMillis())).orElse(fields);
    }

    public static Item incoming(IncomingJob job, boolean takesFiles) {
        JobContent content = job.content();
        JsonMap fields = Json.object()
                .with("id", job.id())
                .with("service", job.service())
                .with("attempt", job.attempt())
                .with("last_attempt", job.isLastAttempt())
                .with("submitter", job.submitter().nkey())
                .withOptional("submitter_name", job.submitterName().map(MemberName::value))
                .with("headers", JsonViews.headers(job.headers()))
                .with("stored_steps", ((RunHost.Provider) job).host().steps(0).size())
                .withAll(labels(job.tenant(), job.tags(), job.tick()));
        return new Item(
                fields.withAll(FileViews.content(content, takesFiles)),
                content.fileId().isPresent() ? 0 : (int) content.size());
    }

    public static JsonMap schedule(JobSchedule schedule) {
        return Json.object()
                .with("name", schedule.name())
                .with("cron", schedule.cron())
                .with("zone", schedule.zone())
                .with("service", schedule.service())
                .with("next_at", schedule.next().toString())
                .withAll(labels(Optional.empty(), schedule.tags(), Optional.empty()))
                .with("submitter", schedule.submitter().nkey())
                .withOptional("submitter_name", schedule.submitterName().map(MemberName::value));
    }

    public static JsonMap stats(QueueStats stats) {
        return Json.object()
                .with("services", JsonViews.list(stats.services(), JobViews::counts))
                .with("fullness", share(stats.fullness()))
                .with("retention", retention(stats.retention()))
                .withOptional("upgrade_advice", stats.upgradeAdvice());
    }

    private static Json share(double value) {
        return new Json.Decimal(Double.toString(value));
    }

    private static JsonMap retention(QueueStats.Retention retention) {
        return Json.object()
                .with("archive_fullness", share(retention.archiveFullness()))
                .with("key_fullness", share(retention.keyFullness()))
                .withOptional("jobs_lost_until", retention.jobsLostUntil().map(Instant::toString))
                .withOptional("values_lost_until", retention.valuesLostUntil().map(Instant::toString))
                .with("warnings", JsonViews.list(retention.warnings(), Json::of));
    }

    private static JsonMap pause(QueueStats.PauseInfo pause) {
        return Json.object()
                .with("member", pause.member().nkey())
                .withOptional("member_name", pause.name().map(MemberName::value))
                .with("since", pause.since().toString());
    }

    private static JsonMap counts(QueueStats.ServiceStats service) {
        JsonMap counts = Json.object()
                .with("service", service.service())
                .with("waiting", service.waiting())
                .with("delayed", service.delayed())
                .with("running", service.running())
                .with("stuck", service.stuck())
                .with("failed", service.failed())
                .with("done_total", service.doneTotal())
                .with("failed_total", service.failedTotal())
                .with("cancelled_total", service.cancelledTotal())
                .withOptional("oldest_waiting_at", service.oldestWaiting().map(Instant::toString));
        return service.pause().map(pause -> counts.with("pause", pause(pause))).orElse(counts);
    }
}
