package io.unibus.client.job;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A job of a queue at one moment. Immutable. Only the library implements this interface. */
public interface JobDetails {
    /**
     * The error of one attempt.
     *
     * @param time by the clock of the member that reported it
     */
    record AttemptError(int attempt, Instant time, String code, String text) {}

    /**
     * A child of the job.
     *
     * @param error the code of one that has failed or was cancelled
     */
    record ChildInfo(String name, String id, JobPhase phase, Optional<String> error) {}

    /**
     * The numbers of a job's children.
     *
     * @param failed includes those that were cancelled
     */
    record ChildCounts(int open, int done, int failed) {
        public int total() {
            return open + done + failed;
        }
    }

    /** A signal that is stored in the job, whether or not its handler accepts that sender. */
    record SignalInfo(String name, Endpoint sender, Optional<MemberName> senderName) {}

    /** The things that a delayed job can wait for, other than a time. */
    enum WaitReason {
        SIGNAL,
        CHILDREN,
        /** The queue is too full for its next children. */
        SPACE
    }

    /** The progress of a job with the undos of its steps. */
    enum UndoState {
        /** It was cancelled or has failed for good, and waits or runs only to undo. */
        UNDOING,
        /** It has undone its steps, and never runs again. */
        UNDONE,
        /** An undo has failed for good. A retry goes on undoing. */
        FAILED,
        /** It was cancelled by force, so whatever it had yet to undo stays done. */
        SKIPPED
    }

    JobInfo info();

    Optional<String> tenant();

    /** Returns its tags, sorted by name. */
    Map<String, String> tags();

    /** Returns the time of the tick for which a schedule has made this job. */
    Optional<Instant> tick();

    /** Returns the member that has cancelled it; empty also if its parent's end has. */
    Optional<Endpoint> cancelledBy();

    Optional<MemberName> cancelledByName();

    /** Returns the id of the job that has taken its place. It is then {@link JobPhase#CANCELLED}, with the code {@code replaced}. */
    Optional<String> replacedBy();

    Optional<UndoState> undo();

    /**
     * Returns the time of the last attempt at a failing job, if only its worker's {@code retryFor} bounds the attempts. {@link
     * JobInfo#maxAttempts} then bounds only the losses of workers.
     */
    default Optional<Instant> retryUntil() {
        return Optional.empty();
    }

    JobPhase phase();

    int priority();

    Optional<String> group();

    /** Returns the name of the schedule that has made this job. */
    Optional<String> schedule();

    /** Returns the time for which a delayed job waits. */
    Optional<Instant> due();

    Optional<Instant> ended();

    /** Returns whether the job was cancelled, and has not stopped or undone its steps yet. */
    boolean isCancelling();

    /** Returns the text that a handler has reported last. */
    Optional<String> progress();

    /** Returns the names of the stored steps and sleeps, in their order. */
    List<String> steps();

    /** Returns the errors of its attempts, oldest first. A queue that is nearly full leaves new ones out. */
    List<AttemptError> errors();

    /** Returns the id of the job that has spawned it. */
    Optional<String> parent();

    /**
     * Returns up to 1,000 of its children, in the order in which they were spawned. If it has more, failed ones get a place first, and
     * then open ones.
     */
    List<ChildInfo> children();

    /** Returns how far all its children are. */
    ChildCounts childCounts();

    /** Returns its signals, oldest first. */
    List<SignalInfo> signals();

    /** Returns what a delayed job waits for. Its {@link #due} is then the time-out, and empty if the wait has none. */
    Optional<WaitReason> waitsFor();

    /** Returns the name of the signal that it waits for. */
    Optional<String> awaitedSignal();

    /**
     * Returns why the last replay has diverged, if the job is stuck. Such a job uses up no attempts. It is tried again after a pause, and
     * goes on once its handler fits its past.
     */
    Optional<String> stuck();
}
