package io.unibus.replay;

import java.util.HashSet;
import java.util.Set;

/** The course of one question, which tells how often a deployment has changed it. Not thread-safe. */
final class QuestionHistory {
    private final Op.Course course;
    private final Set<String> answeredTexts = new HashSet<>();
    private boolean hasWaited;
    private boolean hasReturned;
    private boolean hasReturnedAgain;
    private boolean isRetried;

    QuestionHistory(Op.Course course) {
        this.course = course;
    }

    int changesBefore(int run) {
        return switch (course) {
            case ANSWERED, IGNORED -> 0;
            case CHANGED_WHILE_OPEN -> hasWaited ? 1 : 0;
            case CHANGED_AFTER_ANSWER -> hasReturned ? 1 : 0;
            case ANSWERED_AFTER_RETRY -> isRetried ? 1 : 0;
            case EVER_CHANGING -> run;
        };
    }

    void waited() {
        hasWaited = true;
    }

    void returned() {
        hasReturnedAgain = answeredTexts.size() > 1;
        hasReturned = true;
    }

    void retry() {
        isRetried = hasReturned;
    }

    /** Takes a person's answer, and returns false if that text has had one before. */
    boolean answer(String text) {
        return answeredTexts.add(text);
    }

    /** Returns whether the handler has got an answer, and the changed question has none yet. */
    boolean isAskedAgain() {
        return course == Op.Course.CHANGED_AFTER_ANSWER && hasReturned && !hasReturnedAgain;
    }

    boolean isAnswered() {
        return !answeredTexts.isEmpty();
    }
}
