package io.unibus.ordinary;

/** The reasons why a handler is wrong with some version. Those that remain are the known limits of this tree. */
enum Cause {
    WAIT_ENDS_RUN(false, "In 0.5.0, each wait ends the run at once, with its branches and all that it has not stored."),
    NO_ORDER(false, "0.5.0 stores neither the winner of a race nor a time-out."),
    ENDLESS_REFUSALS(false, "0.5.0 and 0.6.0 refuse the calls of an ended run at once and for ever."),
    UNBOUNDED_HOLD(false, "0.6.0 holds a stored step for events that cannot come before it."),
    SHARED_SLOT(false, "0.6.0 resumes a handler after another job has used its only slot."),
    NEEDS_OPTION(true, "Since 0.6.0, a handler lives on while it waits, unless its service parks at once."),
    FINAL_TIME_OUT(true, "Since 0.6.0, a native time-out that the handler has caught outlives its attempt."),
    EARLIER_TIME_OUT(true, "Since 0.6.0, the time-out of a signal begins at once, and not after the step beside it."),
    PAUSING_BRANCH(true, "Since 0.6.0, a replay holds a step while another branch pauses, which can fire its timer."),
    LIMIT_OF_ALL_JOBS(true, "Since 0.6.0, a held step can occupy a limit that the steps of other jobs need."),
    OPEN_TRANSACTION(
            true, "A replay rolls back a transaction around a wait. 0.6.0 avoids it if the slot is free in time.");

    final boolean remains;
    final String reason;

    Cause(boolean remains, String reason) {
        this.remains = remains;
        this.reason = reason;
    }
}
