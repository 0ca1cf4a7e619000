package io.unibus.cli.job.table;

import io.unibus.cli.terminal.TextTable;
import io.unibus.client.internal.inspect.ErrorNames;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSchedule;
import io.unibus.client.job.QueueStats;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The values of a job as cells of a {@link TextTable}, which escapes them. */
public final class JobCells {
    /** The name of the signal that answers a question. The name of the question's step ends with the same id. */
    private static final Pattern ANSWER = Pattern.compile("answer ([0-9a-f]{32})(-[0-9]+)?");

    private JobCells() {}

    public static String state(JobInfo job) {
        return withError(JsonViews.word(job.state()), job.error());
    }

    public static String state(JobDetails job) {
        String phase = JsonViews.word(job.phase());
        if (job.undo().equals(Optional.of(JobDetails.UndoState.UNDOING))) {
            return phase + (job.stuck().isPresent() ? " (undoing, stuck)" : " (undoing)");
        }
        if (job.undo().equals(Optional.of(JobDetails.UndoState.UNDONE))) {
            Optional<String> cause = job.info().error().filter(code -> !code.equals(phase));
            return phase + " (" + cause.map(code -> code + ", ").orElse("") + "undone)";
        }
        if (job.isCancelling()) {
            return "running (cancelling)";
        }
        return withError(phase, job.stuck().map(reason -> "stuck").or(job.info()::error));
    }

    static String withError(String state, Optional<String> error) {
        return state
                + error.filter(code -> !code.equals(state))
                        .map(code -> " (" + code + ")")
                        .orElse("");
    }

    /** Returns what a delayed job waits for, other than a time. */
    public static Optional<String> awaited(JobDetails job) {
        if (awaitsAnswer(job)) {
            return Optional.of("answer");
        }
        return job.waitsFor()
                .map(reason -> JsonViews.word(reason)
                        + job.awaitedSignal().map(name -> " " + name).orElse(""));
    }

    private static boolean awaitsAnswer(JobDetails job) {
        Matcher signal = ANSWER.matcher(job.awaitedSignal().orElse(""));
        return signal.matches() && job.steps().stream().anyMatch(step -> step.endsWith(signal.group(1)));
    }

    /** Returns how many of a job's children are done, and how many it has. */
    public static String children(JobDetails job) {
        JobDetails.ChildCounts counts = job.childCounts();
        return counts.total() == 0 ? "-" : counts.done() + "/" + counts.total();
    }

    /** Returns the beginning of the latest error of its attempts, also if a later one has succeeded. */
    public static String lastError(JobDetails job) {
        return job.errors().stream()
                .reduce((earlier, later) -> later)
                .map(error -> ErrorNames.lineOf(error.code(), error.text()))
                .orElse("-");
    }

    /** Returns the tags as they are typed. */
    public static List<String> tags(JobDetails job) {
        return job.tags().entrySet().stream()
                .map(tag -> tag.getKey() + "=" + tag.getValue())
                .toList();
    }

    /** Returns who has paused a service and when, as a phrase. */
    public static String pause(QueueStats.PauseInfo pause) {
        return "by " + member(pause.member(), pause.name()) + " at " + time(pause.since());
    }

    /**
     * Returns the attempts, without their limit if a time bounds them, or if the first worker may still replace the default. An ended job
     * does not tell what has bounded them, so it shows only a limit that it has reached.
     */
    public static String attempts(JobDetails job) {
        JobInfo info = job.info();
        boolean isUndecided = info.attempts() == 0
                && info.maxAttempts() == JobRequest.to(info.service()).attempts();
        boolean hasEndedEarly = job.ended().isPresent() && info.attempts() < info.maxAttempts();
        return info.attempts()
                + (isUndecided || hasEndedEarly || job.retryUntil().isPresent() ? "" : "/" + info.maxAttempts());
    }

    public static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    public static String submitter(JobInfo job) {
        return member(job.submitter(), job.submitterName());
    }

    public static String worker(JobInfo job) {
        return job.worker().map(worker -> member(worker, job.workerName())).orElse("-");
    }

    public static String member(Endpoint endpoint, Optional<MemberName> name) {
        return name.map(MemberName::value).orElse(endpoint.nkey());
    }

    /** Returns the next tick in the schedule's zone, or in UTC if this Java does not know that zone. */
    public static String nextTick(JobSchedule schedule) {
        try {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(schedule.next().atZone(ZoneId.of(schedule.zone())));
        } catch (DateTimeException e) {
            return time(schedule.next());
        }
    }
}
