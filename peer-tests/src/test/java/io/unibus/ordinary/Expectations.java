package io.unibus.ordinary;

import static io.unibus.ordinary.Cause.EARLIER_TIME_OUT;
import static io.unibus.ordinary.Cause.ENDLESS_REFUSALS;
import static io.unibus.ordinary.Cause.FINAL_TIME_OUT;
import static io.unibus.ordinary.Cause.LIMIT_OF_ALL_JOBS;
import static io.unibus.ordinary.Cause.NEEDS_OPTION;
import static io.unibus.ordinary.Cause.NO_ORDER;
import static io.unibus.ordinary.Cause.OPEN_TRANSACTION;
import static io.unibus.ordinary.Cause.PAUSING_BRANCH;
import static io.unibus.ordinary.Cause.SHARED_SLOT;
import static io.unibus.ordinary.Cause.UNBOUNDED_HOLD;
import static io.unibus.ordinary.Cause.WAIT_ENDS_RUN;
import static io.unibus.ordinary.Difference.always;
import static io.unibus.ordinary.Difference.sometimes;
import static io.unibus.ordinary.Expectation.handler;
import static io.unibus.ordinary.Language.JAVA;
import static io.unibus.ordinary.Language.PYTHON;
import static io.unibus.ordinary.Language.TYPESCRIPT;
import static io.unibus.ordinary.Setup.FROM_0_5;
import static io.unibus.ordinary.Setup.FROM_0_6;
import static io.unibus.ordinary.Symptom.EFFECTS;
import static io.unibus.ordinary.Symptom.FAILS;
import static io.unibus.ordinary.Symptom.HANGS;
import static io.unibus.ordinary.Symptom.RESULT;
import static io.unibus.ordinary.Symptom.STALLS;
import static io.unibus.ordinary.Symptom.STALLS_NOW;

import java.util.List;

/**
 * The table of the ordinary handlers, with what each must give and its known differences.
 *
 * <p>Unless a line says otherwise, two jobs share 16 slots. Each is done in its first attempt, with the result {@code ok} and no effect, and
 * no hold runs out of patience.
 */
final class Expectations {
    private static final Difference CROWDED = always(NEEDS_OPTION, FAILS).on(FROM_0_6);
    private static final Difference ALWAYS_CROWDED = always(NEEDS_OPTION, FAILS).todayAndOn(FROM_0_6);
    private static final Difference MAY_STALL =
            sometimes(UNBOUNDED_HOLD, STALLS).on(FROM_0_6);
    private static final Difference PAYS_TWICE =
            always(NO_ORDER, EFFECTS, RESULT).on(FROM_0_5);
    private static final Difference CUT_SHORT = always(WAIT_ENDS_RUN, HANGS).on(FROM_0_5);
    private static final Difference MAY_ORDER_TWICE =
            sometimes(NO_ORDER, EFFECTS).on(FROM_0_5);

    /** The lines start in this order. The first has no timer, and warms the workers up. */
    static final List<Expectation> ALL = List.of(
            handler("heartbeat").backlog(60, 2),

            // Limits, retries and timers around steps
            handler("unsentMails")
                    .timeLimit(7)
                    .effects(36, "mail")
                    .attempts(2, 6)
                    .but(sometimes(UNBOUNDED_HOLD, FAILS, STALLS).on(FROM_0_6)),
            handler("limitWithRetries").effects(12, "call"),
            handler("callerRunsPool").onlyIn(JAVA).effects(12, "upload").but(MAY_STALL),
            handler("readThenStep").effects(12, "upload").but(MAY_STALL),
            handler("settledBatch").effects(12, "call").attempts(2, 2).but(MAY_STALL),
            handler("jitteredBatch")
                    .onlyIn(TYPESCRIPT)
                    .effects(4, "call")
                    .attempts(2, 2)
                    .but(MAY_STALL),
            handler("jitteredReceipt")
                    .onlyIn(TYPESCRIPT)
                    .effects("card", "receipt", "upload")
                    .attempts(3, 3)
                    .but(MAY_STALL),
            handler("ampleTimer").effects("prepare").effects(6, "card"),
            handler("alertAndRaise")
                    .timeLimit(13)
                    .effects("alert", "index", "upload")
                    .attempts(2, 2)
                    .but(always(UNBOUNDED_HOLD, FAILS, STALLS).on(FROM_0_6)),
            handler("pauseBesideTimer")
                    .effects("prepare", "card", "remind")
                    .but(sometimes(PAUSING_BRANCH, EFFECTS, FAILS).todayAndOn(FROM_0_6)),
            handler("sharedLimit")
                    .onlyIn(TYPESCRIPT)
                    .effects(12, "call")
                    .but(sometimes(LIMIT_OF_ALL_JOBS, STALLS_NOW).todayAndOn(FROM_0_6))
                    .but(MAY_STALL),

            // What a handler holds while it waits
            handler("scratchFile")
                    .backlog(5, 1)
                    .result("#")
                    .but(always(SHARED_SLOT, RESULT).on(FROM_0_6)),
            handler("fileLock").backlog(3, 1).effects("copy").parkAtOnce().but(CROWDED),
            handler("fileLock")
                    .backlog(3, 1)
                    .effects("copy")
                    .but(ALWAYS_CROWDED)
                    .but(sometimes(NEEDS_OPTION, FAILS).on(FROM_0_5)),
            handler("connectionPool")
                    .backlog(6, 2)
                    .effects("query")
                    .parkAtOnce()
                    .but(CROWDED),
            handler("largePicture").backlog(8, 2).effects("scale").parkAtOnce().but(CROWDED),
            handler("watchdog").effects(7, "look").parkAtOnce().but(CROWDED),
            handler("watchdog").effects(7, "look").but(ALWAYS_CROWDED),
            handler("transactionInSteps").backlog(3, 1).result("debit+credit"),
            handler("transactionAroundWait")
                    .backlog(4, 1)
                    .result("debit+credit")
                    .but(always(OPEN_TRANSACTION, RESULT).todayAndOn(FROM_0_5))
                    .but(sometimes(OPEN_TRANSACTION, RESULT).on(FROM_0_6)),

            // Time-outs that the handler catches
            handler("caughtTimeOuts")
                    .effects(2, "shop")
                    .attempts(2, 2)
                    .errorNames("shop")
                    .but(always(FINAL_TIME_OUT, FAILS).todayAndOn(FROM_0_5, FROM_0_6)),
            handler("timeOutsInsideSteps").effects(2, "shop").attempts(2, 2),
            handler("signalBesideStep")
                    .result("confirmed")
                    .but(always(EARLIER_TIME_OUT, RESULT).todayAndOn(FROM_0_6)),
            handler("fallbackThenError")
                    .backlog(2, 1)
                    .effects("invoice")
                    .attempts(2, 2)
                    .but(PAYS_TWICE),
            handler("fallbackThenTimeOut")
                    .backlog(2, 1)
                    .effects("invoice", "ship")
                    .attempts(2, 2)
                    .but(PAYS_TWICE),
            handler("fallbackThenSleep").backlog(2, 1).effects("invoice"),

            // Code that lives beside a wait
            handler("mailAfterPause").backlog(3, 1).effects("mail").but(CUT_SHORT),
            handler("mailBesidePolling")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .backlog(3, 1)
                    .effects("mail"),
            handler("declinedBesideSleep")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .backlog(2, 1)
                    .effects("invoice"),
            handler("mailAfterQuery")
                    .onlyIn(TYPESCRIPT)
                    .backlog(3, 1)
                    .effects("mail")
                    .but(CUT_SHORT),
            handler("mailWithCleanUp")
                    .onlyIn(TYPESCRIPT)
                    .backlog(3, 1)
                    .effects("mail")
                    .but(CUT_SHORT),
            handler("mailFromCallback")
                    .onlyIn(TYPESCRIPT)
                    .backlog(3, 1)
                    .effects("mail")
                    .but(CUT_SHORT),
            handler("queryUntilStopped").onlyIn(TYPESCRIPT).backlog(3, 1).effects("work"),
            handler("errorAfterRace")
                    .onlyIn(TYPESCRIPT)
                    .backlog(3, 1)
                    .effects("work")
                    .attempts(2, 2)
                    .but(CUT_SHORT),

            // Races whose winner pauses. With the API of 0.5.0, only threads could decide them in Java.
            handler("raceAfterPause")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .effects("order")
                    .but(MAY_ORDER_TWICE),
            handler("raceAgainstSleep")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .effects("order")
                    .but(MAY_ORDER_TWICE),
            handler("deadlineOverGroup")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .effects("order")
                    .but(MAY_ORDER_TWICE),
            handler("secondDeadline")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .effects("order")
                    .but(MAY_ORDER_TWICE),

            // A race that outlives its handler
            handler("raceBesideError")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .effects("order")
                    .attempts(3, 3)
                    .but(MAY_ORDER_TWICE),

            // A loop that holds the event loop of a released worker for seconds
            handler("catchAllLoop")
                    .backlog(2, 1)
                    .blocksWorker()
                    .but(always(ENDLESS_REFUSALS, EFFECTS).on(FROM_0_5, FROM_0_6)));

    private Expectations() {}
}
