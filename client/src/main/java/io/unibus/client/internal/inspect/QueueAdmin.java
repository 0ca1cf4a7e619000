package io.unibus.client.internal.inspect;

import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobQueue;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Explains the state of a queue, and changes many of its jobs at once. Each method reads the log to its end. Thread-safe. */
public interface QueueAdmin {
    /** Each {@link JobQueue} of the library. */
    interface Provider {
        QueueAdmin admin();
    }

    static QueueAdmin of(JobQueue jobs) {
        return ((Provider) jobs).admin();
    }

    /**
     * Returns why a due job does not start, or which awaited child has no worker; empty if no reason is known. It may ask who is present, and then
     * waits a second for answers.
     *
     * @param job a whole id
     */
    Optional<StartObstacle> obstacleOf(String job);

    /** Returns the services that have jobs, schedules or workers, sorted by name. It may wait as {@link #obstacleOf} does. */
    List<ServiceLoad> loads();

    /** Returns the failed jobs, and those that wait for another attempt, by service and last error. The largest group is first. */
    default List<FailureGroup> failures() {
        return failures(JobScope.of(JobQuery.all()));
    }

    /** Returns those groups for the jobs of a scope. */
    List<FailureGroup> failures(JobScope scope);

    /** Returns the state of the queue in the text format of Prometheus. It may ask who is present. */
    String metrics();

    /** Returns what holds the space, the largest share first. */
    List<SpaceUse> spaceUses();

    /** Returns the advice to enlarge the queue, as a clause with the command. */
    String growthAdvice();

    /** Returns whether the job with a whole id is open, and has steps to undo if it is cancelled. */
    boolean hasUndos(String job);

    /** Returns the services of the queue's jobs that this member manages. */
    List<String> managedServices();

    JobStories stories();

    /** Finds the jobs to which a change would apply, and changes nothing. Phases that the change does not take match no job. */
    JobSelection select(JobChange change, Set<JobPhase> phases, Optional<String> service);

    /** Finds the jobs of a scope to which a change would apply. */
    JobSelection select(JobChange change, JobScope scope);
}
