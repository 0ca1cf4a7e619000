package io.unibus.ordinary;

/** The reasons why a handler is not right with some version. */
enum Cause {
    FORGOTTEN_ERROR(State.CURED, "A replay does the work of a step again whose error the handler has caught."),
    UNCHECKED_PATH(State.CURED, "A replay goes on when it takes another path."),
    FAILED_TIME_OUT(State.CURED, "A native time-out outlives its attempt, although all later steps have failed."),
    PAUSING_BRANCH(State.CURED, "A replay holds a step while another branch pauses, which can fire its timer."),

    NEEDS_OPTION(State.REMAINS, "A handler lives on while it waits, unless its service parks at once."),
    FINAL_TIME_OUT(State.REMAINS, "A native time-out that the handler has caught outlives its attempt."),
    EARLIER_TIME_OUT(State.REMAINS, "The time-out of a signal begins at once, and not after the step beside it."),
    LIMIT_OF_ALL_JOBS(State.REMAINS, "A held step can occupy a limit that the steps of other jobs need."),
    OPEN_TRANSACTION(State.REMAINS, "A replay rolls back a transaction around a wait."),
    SPEED_OF_REPLAY(
            State.REMAINS, "A timer can decide otherwise in a replay, which this tree then repeats at its first pace."),
    SAME_NAME(State.REMAINS, "A replay sees the names of steps, and not what they mean."),

    CHANGED_PATH(State.NEW, "A job stops if its replay takes another path."),
    ALERT(State.NEW, "An error is final once a step has followed it, even if that step only sends an alert."),
    LATE_RETHROW(State.NEW, "An error is final once a loop has gone on to its next step."),
    FAILED_LOOP(State.NEW, "So it is if that step fails too, like an undo. The release stores nothing of such a run."),
    ADDED_STEP(State.NEW, "A step before a stored one looks like another path."),
    REMOVED_STEP(State.NEW, "A wait that does not follow its step looks like another path."),
    UNSENT_ROWS(State.NEW, "A loop that leaves out its finished steps looks like another path."),
    RANDOM_ORDER(State.NEW, "A limiter that admits another step first looks like another path."),
    METHOD_OF_ERROR(State.NEW, "A stored error has the data of the objects in it, but not their methods.");

    private enum State {
        /** Only the last release has it. */
        CURED,
        REMAINS,
        /** Only this tree has it, where it stops a job before a wrong effect. */
        NEW
    }

    final String reason;

    private final State state;

    Cause(State state, String reason) {
        this.state = state;
        this.reason = reason;
    }

    boolean affects(Version version) {
        return state != (version == Version.RELEASE ? State.NEW : State.CURED);
    }
}
