package io.unibus.ordinary;

import static io.unibus.ordinary.Cause.ADDED_STEP;
import static io.unibus.ordinary.Cause.ALERT;
import static io.unibus.ordinary.Cause.CHANGED_PATH;
import static io.unibus.ordinary.Cause.FORGOTTEN_ERROR;
import static io.unibus.ordinary.Cause.LATE_RETHROW;
import static io.unibus.ordinary.Cause.METHOD_OF_ERROR;
import static io.unibus.ordinary.Cause.RANDOM_ORDER;
import static io.unibus.ordinary.Cause.REMOVED_STEP;
import static io.unibus.ordinary.Cause.SAME_NAME;
import static io.unibus.ordinary.Cause.SPEED_OF_REPLAY;
import static io.unibus.ordinary.Cause.UNCHECKED_PATH;
import static io.unibus.ordinary.Cause.UNSENT_ROWS;
import static io.unibus.ordinary.Difference.always;
import static io.unibus.ordinary.Difference.sometimes;
import static io.unibus.ordinary.Language.JAVA;
import static io.unibus.ordinary.Language.PYTHON;
import static io.unibus.ordinary.Language.TYPESCRIPT;
import static io.unibus.ordinary.Symptom.EFFECTS;
import static io.unibus.ordinary.Symptom.FAILS;
import static io.unibus.ordinary.Symptom.PACED;
import static io.unibus.ordinary.Symptom.RESULT;
import static io.unibus.ordinary.Symptom.STUCK;

import java.util.List;

/**
 * The table of the natural handlers, with what each must give and its known differences.
 *
 * <p>Each has one job with the usual five attempts, which ends as done unless its line says otherwise. A handler that needs an edit
 * for this tree is followed by its edited form.
 */
final class NaturalExpectations {
    private static final Difference WORKS_AGAIN = always(FORGOTTEN_ERROR, EFFECTS);
    private static final Difference UNDONE_AND_DONE = always(FORGOTTEN_ERROR, EFFECTS, RESULT);
    private static final Difference TAKES_BOTH_PATHS = always(UNCHECKED_PATH, EFFECTS);

    /** The lines start in this order, so the slowest come first. */
    static final List<Expectation> ALL = List.of(
            // Tries that the handler makes itself
            handler("threeTries").effects("try", "try", "try").but(WORKS_AGAIN),
            handler("retryLoop").effects("call", "ship"),

            // Paths that change between runs
            handler("timerThenRead")
                    .effects("refund")
                    .but(sometimes(UNCHECKED_PATH, EFFECTS))
                    .but(sometimes(SPEED_OF_REPLAY, PACED)),
            handler("clockChooses")
                    .effects("express")
                    .errorNames("express", "standard")
                    .but(TAKES_BOTH_PATHS)
                    .but(always(CHANGED_PATH, STUCK)),
            handler("renamedStep")
                    .effects("charge")
                    .errorNames("charge", "take money")
                    .but(TAKES_BOTH_PATHS)
                    .but(always(CHANGED_PATH, STUCK)),
            handler("sameNameOtherArgument")
                    .effects("invoice", "receipt for invoice")
                    .but(always(SAME_NAME, EFFECTS)),
            handler("sameNameInsideOnThread")
                    .onlyIn(JAVA, PYTHON)
                    .effects("confirmation", "reminder")
                    .errorNames("send", "order")
                    .but(TAKES_BOTH_PATHS)
                    .but(always(CHANGED_PATH, STUCK)),
            handler("addedStep")
                    .effects("check", "pack", "ship")
                    .errorNames("check", "pack", "independent")
                    .but(always(ADDED_STEP, STUCK)),
            handler("addedIndependent").effects("check", "pack", "ship"),
            handler("addedAfterLastStep").effects("pack", "check", "ship"),
            handler("removedStep")
                    .effects("pack", "check", "ship")
                    .errorNames("check")
                    .but(always(REMOVED_STEP, STUCK)),
            handler("removedWithStub").effects("pack", "check", "ship"),
            handler("unsentMails")
                    .effects(4, "mail")
                    .errorNames("mail 0", "independent")
                    .but(always(UNSENT_ROWS, STUCK)),
            handler("unsentIndependent").effects(4, "mail"),
            handler("shuffledLimit").effects(20, "call").but(sometimes(RANDOM_ORDER, STUCK)),
            handler("shuffledLimitInside").effects(20, "call"),

            // Fallbacks
            handler("ownClass").effects("invoice").but(WORKS_AGAIN),
            handler("localClass").effects("invoice").but(WORKS_AGAIN),
            handler("wrappedError").effects("invoice").but(WORKS_AGAIN),
            handler("responseStatus").effects("create").but(WORKS_AGAIN),
            handler("responseMethod").effects("create").but(WORKS_AGAIN).but(always(METHOD_OF_ERROR, STUCK)),
            handler("errorThenSignal").effects("transfer").but(WORKS_AGAIN),
            handler("fallbackThenFailingStep").effects("invoice", "ship").but(WORKS_AGAIN),
            handler("fallbackRetriedByHand")
                    .attempts(1, 1)
                    .retriedByHand()
                    .effects("invoice", "ship")
                    .but(WORKS_AGAIN),
            handler("fallbackOnThread")
                    .onlyIn(JAVA, PYTHON)
                    .effects("invoice", "ship")
                    .but(WORKS_AGAIN),

            // Errors that the handler throws again after another step
            handler("saga")
                    .effects("charge", "refund")
                    .fails()
                    .errorNames("final")
                    .but(UNDONE_AND_DONE),
            handler("sagaWithTries").effects("charge", "ship").but(WORKS_AGAIN),
            handler("undoAndRethrow").effects("reserve", "release").fails().but(UNDONE_AND_DONE),
            handler("parallelUndo").effects("hotel", "release").fails().but(UNDONE_AND_DONE),
            handler("alertAndRethrow")
                    .effects("alert", "upload")
                    .errorNames("final", "independent")
                    .but(always(ALERT, FAILS)),
            handler("alertIndependent").effects("alert", "upload"),
            handler("loopThenRaise")
                    .effects(3, "shop")
                    .errorNames("final", "independent")
                    .but(always(LATE_RETHROW, FAILS)),
            handler("loopIndependent").effects(3, "shop"),

            // Batches in which some steps fail
            handler("lockSlowCleanUp").effects(12, "call").but(sometimes(LATE_RETHROW, FAILS)),
            handler("lockIndependent").effects(12, "call"),
            handler("batchBehindLock").onlyIn(PYTHON, TYPESCRIPT).effects(12, "call"),
            // The next thread may get the lock before the handler has ended, as it does during a slow clean-up.
            handler("batchBehindLock").onlyIn(JAVA).effects(12, "call").but(sometimes(LATE_RETHROW, FAILS)),
            handler("batchSlowCleanUp").effects(12, "call"),
            handler("settledWithoutLimit").effects(12, "call"),
            handler("settledBehindLimit").effects(12, "call"),
            handler("settledOutage").effects(30, "call"),
            handler("threadPool").onlyIn(JAVA, PYTHON).effects(12, "call"));

    private NaturalExpectations() {}

    private static Expectation handler(String name) {
        return Expectation.handler(name).backlog(1, 16).attempts(1, 5);
    }
}
