package io.unibus.replay;

import java.util.Optional;

/** The outcome that a handler has got from a wait, or from a join about one child. Only a retry by hand can change it. Not thread-safe. */
final class Decision {
    private enum State {
        /** Nothing has followed, so a retry must reopen a bad outcome. */
        OPEN,
        /** Something may have been stored after it, so a retry may reopen it. */
        DOUBTFUL,
        FINAL
    }

    private State state = State.OPEN;
    private String outcome = "";
    private boolean isRetried;

    /**
     * Takes an outcome, and returns the rule that it breaks.
     *
     * @param isOutdated whether the last outcome cannot come again once it is reopened
     */
    Optional<String> see(String next, boolean isOutdated) {
        boolean isSame = next.equals(outcome);
        Optional<String> breach = Optional.empty();
        if (!isSame && !isUndecided()) {
            breach = Optional.of("a decision has changed: from " + outcome + " to " + next);
        } else if (isSame && isUndecided() && state == State.OPEN && isOutdated) {
            breach = Optional.of("a retry has not reopened a decision that nothing followed: " + outcome);
        }
        outcome = next;
        isRetried = false;
        if (!isBad()) {
            settle();
        }
        return breach;
    }

    boolean isBad() {
        return outcome.startsWith("!") || outcome.equals("none");
    }

    boolean isUndecided() {
        return outcome.isEmpty() || (isRetried && !isFinal());
    }

    boolean isFinal() {
        return state == State.FINAL;
    }

    void doubt() {
        state = isFinal() ? state : State.DOUBTFUL;
    }

    void settle() {
        state = State.FINAL;
    }

    void retry() {
        isRetried = true;
    }
}
