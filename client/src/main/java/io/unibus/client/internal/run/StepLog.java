package io.unibus.client.internal.run;

import io.unibus.client.job.IncomingJob;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The advice that a worker gives about the steps of its handlers. Thread-safe. */
final class StepLog {
    private static final System.Logger log = System.getLogger("io.unibus.client.UnibusClient");
    private static final int MAX_LOGGED = 1_000;
    private static final Set<String> logged = ConcurrentHashMap.newKeySet();

    private StepLog() {}

    static void repeatedName(String service, String name) {
        warnOnce(
                service + " " + name,
                "the handler of {0} uses the name \"{1}\" again: each use is a new step, so keep their order in all attempts",
                service,
                name);
    }

    /** Warns of a step on another thread. Nothing shows whether it is inside the handler's step or beside it. */
    static void otherThread(String service, String name, String during) {
        warnOnce(
                service,
                "the handler of {0} runs the step \"{1}\" on another thread during the step \"{2}\": if it is a part of that"
                        + " step, use its name only once in the job, or a replay will skip a later use",
                service,
                name,
                during);
    }

    static void late(IncomingJob job, String name) {
        log.log(
                Level.ERROR,
                "job {0} already waits, so \"{1}\" cannot begin: put the slow code before it into a step",
                JobLabel.of(job),
                name);
    }

    static void paced(IncomingJob job, String reason) {
        log.log(Level.WARNING, "job {0} is replayed once more, at its first pace, since {1}", JobLabel.of(job), reason);
    }

    static void advice(IncomingJob job, String advice) {
        log.log(Level.WARNING, "job {0} has failed. {1}", JobLabel.of(job), advice);
    }

    static void endlessLoop(IncomingJob job) {
        log.log(
                Level.WARNING,
                "the handler of job {0} goes on calling steps and waits after its run has ended, so they now throw an Error:"
                        + " let JobSleepException pass, and leave the loop when isCancelled() is true",
                JobLabel.of(job));
    }

    static void heldByChangedWait(IncomingJob job, String name, String head) {
        log.log(
                Level.WARNING,
                "job {0} gets the outcome of \"{1}\" only when \"{2}\" has ended again, since it has acted on the earlier outcome of"
                        + " that: answer the question again, or cancel the job",
                JobLabel.of(job),
                name,
                head);
    }

    static void lost(IncomingJob job, String name, Exception error) {
        log.log(
                Level.WARNING,
                "job {0} has done the work of \"{1}\", but cannot go on from it: {2}",
                JobLabel.of(job),
                name,
                error.getMessage());
    }

    static void awaited(IncomingJob job, String name) {
        log.log(
                Level.WARNING,
                "job {0} waits for its step \"{1}\": if that can hang, give it a time-out",
                JobLabel.of(job),
                name);
    }

    static void unfinished(IncomingJob job, long seconds) {
        log.log(
                Level.WARNING,
                "steps of job {0} have not finished within {1} s, so their values may be lost",
                JobLabel.of(job),
                seconds);
    }

    private static void warnOnce(String key, String format, Object... parameters) {
        if (logged.size() < MAX_LOGGED && logged.add(key + format)) {
            log.log(Level.WARNING, format, parameters);
        }
    }
}
