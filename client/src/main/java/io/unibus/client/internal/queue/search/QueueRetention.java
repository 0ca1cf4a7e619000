package io.unibus.client.internal.queue.search;

import io.unibus.client.internal.queue.ledger.LedgerArchive;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.job.QueueStats;
import io.unibus.protocol.Subject;
import io.unibus.protocol.internal.queue.QueueSizes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells how well a queue keeps its ended jobs and their keys. */
public record QueueRetention(
        double archiveFullness,
        double keyFullness,
        Optional<Instant> jobsLostUntil,
        Optional<Instant> valuesLostUntil,
        List<String> warnings)
        implements QueueStats.Retention {
    /** The fullness from which it warns. */
    private static final double NEARLY_FULL = 0.75;

    /** Reads a state. Call it with the ledger's monitor. */
    public static QueueRetention of(QueueHost host, LedgerState state) {
        LedgerArchive archive = state.archive();
        long now = host.runtime().millis();
        long spareKeys = state.doneJobs().stream()
                .filter(job -> job.key().isPresent() && !state.isHeldAt(job, now))
                .count();
        double keyFullness = Math.max(
                (double) (state.keyCount() - spareKeys) / state.keyLimit(),
                state.hasSecondRules() ? (double) state.guestKeysAt(now) / state.guestKeyLimit() : 0);
        Optional<Instant> jobsLost = withinAge(host, archive.jobsLostUntil());
        Optional<Instant> valuesLost = withinAge(host, archive.valuesLostUntil());
        List<String> warnings = new ArrayList<>();
        jobsLost.ifPresent(time -> warnings.add(lossOfJobs(host, time)));
        valuesLost.ifPresent(
                time -> warnings.add("Large contents, steps and results of jobs that ended before " + textOf(time)
                        + " may be missing, since the archive had no space for them, or the log had lost them."));
        warningOfArchive(host, archive).ifPresent(warnings::add);
        warningOfKeys(host, state, keyFullness).ifPresent(warnings::add);
        double archiveFullness = archive.lacksSpace() ? Math.max(1, archive.fullness()) : archive.fullness();
        return new QueueRetention(archiveFullness, keyFullness, jobsLost, valuesLost, List.copyOf(warnings));
    }

    /** Returns the time of a loss, unless its jobs would have reached the queue's age by now. */
    public static Optional<Instant> withinAge(QueueHost host, long millis) {
        return Optional.of(Instant.ofEpochMilli(millis))
                .filter(host.runtime().instant().minus(host.policy().maxAge())::isBefore);
    }

    /** Returns the sentence that jobs before a time may be missing. */
    public static String lossOfJobs(QueueHost host, Instant until) {
        Subject queue = host.epochs().sealingState().subject();
        return "Jobs that ended before " + textOf(until) + " may be missing, since "
                + (host.hasSecondRules()
                        ? "the archive had no space for them, or the log had dropped them before they were saved."
                        : "this queue has no archive yet: let an owner run `unibus room upgrade " + queue + "`.");
    }

    private static Optional<String> warningOfArchive(QueueHost host, LedgerArchive archive) {
        if (archive.lacksSpace()) {
            return Optional.of(
                    "The nodes have no space for the archive of ended jobs. Delete files that `unibus file list "
                            + host.epochs().sealingState().subject()
                            + " --all` shows, or let the operator raise --file-max-bytes or --user-max-file-bytes of `unibus node`.");
        }
        return !isRunningShort(host, archive)
                ? Optional.empty()
                : Optional.of("The archive of ended jobs is " + percentOf(archive.fullness())
                        + " full, and at its limit drops the oldest values and jobs before their age: "
                        + host.growthAdvice() + ".");
    }

    /** Warns from a half on if the archive would be full at its present rate before its oldest jobs expire. */
    private static boolean isRunningShort(QueueHost host, LedgerArchive archive) {
        long now = host.runtime().millis();
        long span = now - archive.files().mapToLong(ArchiveFile::firstEnd).min().orElse(now);
        double fullness = archive.fullness();
        return fullness >= NEARLY_FULL
                || (fullness >= 0.5 && span < fullness * host.policy().maxAge().toMillis());
    }

    private static Optional<String> warningOfKeys(QueueHost host, LedgerState state, double fullness) {
        boolean canGrow = new QueueSizes(2 * state.sizes().logBytes()).doneJobs()
                > state.sizes().doneJobs();
        String advice = canGrow
                ? host.growthAdvice()
                : "move a service to another queue, which " + QueueLimits.CREATE_QUEUE + " makes";
        if (fullness >= NEARLY_FULL) {
            return Optional.of("The memory for keys is " + percentOf(fullness) + " full, and at its limit "
                    + (state.hasSecondRules() ? "new jobs with keys are refused: " : "the oldest keys are forgotten: ")
                    + advice + ".");
        }
        return state.doneJobs().stream()
                .findFirst()
                .filter(oldest -> state.keyCount() >= state.keyLimit())
                .flatMap(oldest -> withinAge(host, oldest.ended()))
                .map(time -> "The keys of done jobs reach back only to " + textOf(time)
                        + ", so an older one would run again. To remember more, " + advice + ".");
    }

    private static String textOf(Instant time) {
        return time.plusMillis(999).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String percentOf(double share) {
        return (long) (100 * share) + " %";
    }
}
