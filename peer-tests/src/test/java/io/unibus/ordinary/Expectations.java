package io.unibus.ordinary;

import static io.unibus.ordinary.Cause.ALERT;
import static io.unibus.ordinary.Cause.EARLIER_TIME_OUT;
import static io.unibus.ordinary.Cause.FAILED_LOOP;
import static io.unibus.ordinary.Cause.FAILED_TIME_OUT;
import static io.unibus.ordinary.Cause.FINAL_TIME_OUT;
import static io.unibus.ordinary.Cause.FORGOTTEN_ERROR;
import static io.unibus.ordinary.Cause.LIMIT_OF_ALL_JOBS;
import static io.unibus.ordinary.Cause.NEEDS_OPTION;
import static io.unibus.ordinary.Cause.OPEN_TRANSACTION;
import static io.unibus.ordinary.Cause.PAUSING_BRANCH;
import static io.unibus.ordinary.Cause.RANDOM_ORDER;
import static io.unibus.ordinary.Cause.SPEED_OF_REPLAY;
import static io.unibus.ordinary.Cause.UNSENT_ROWS;
import static io.unibus.ordinary.Difference.always;
import static io.unibus.ordinary.Difference.ifReplayed;
import static io.unibus.ordinary.Difference.sometimes;
import static io.unibus.ordinary.Expectation.handler;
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
 * The table of the ordinary handlers, with what each must give and its known differences.
 *
 * <p>Unless a line says otherwise, two jobs share 16 slots. Each is done in its first attempt, with the result {@code ok} and no effect, and
 * no replay needs to be paced.
 */
final class Expectations {
    private static final Difference CROWDED = always(NEEDS_OPTION, FAILS);
    private static final Difference PAYS_TWICE = ifReplayed(FORGOTTEN_ERROR, EFFECTS);

    /** The lines start in this order. The first has no timer, and warms the workers up. */
    static final List<Expectation> ALL = List.of(
            handler("heartbeat").backlog(60, 2),

            // Limits, retries and timers around steps
            handler("unsentMails")
                    .onlyIn(JAVA)
                    .timeLimit(7)
                    .effects(36, "mail")
                    .attempts(2, 6)
                    .but(sometimes(UNSENT_ROWS, PACED)),
            handler("unsentMails")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .timeLimit(7)
                    .effects(36, "mail")
                    .attempts(2, 6)
                    .but(always(UNSENT_ROWS, STUCK)),
            handler("limitWithRetries").effects(12, "call"),
            handler("callerRunsPool").onlyIn(JAVA).effects(12, "upload"),
            handler("readThenStep").effects(12, "upload"),
            handler("settledBatch").effects(12, "call").attempts(2, 2),
            handler("jitteredBatch")
                    .onlyIn(TYPESCRIPT)
                    .effects(4, "call")
                    .attempts(2, 2)
                    .but(sometimes(RANDOM_ORDER, PACED)),
            handler("jitteredReceipt")
                    .onlyIn(TYPESCRIPT)
                    .effects("card", "receipt", "upload")
                    .attempts(3, 3),
            handler("ampleTimer").effects("prepare").effects(6, "card"),
            handler("alertAndRaise")
                    .timeLimit(13)
                    .effects("alert", "index", "upload")
                    .attempts(2, 2)
                    .errorNames("final", "independent")
                    .but(always(ALERT, FAILS)),
            handler("pauseBesideTimer")
                    .effects("prepare", "card", "remind")
                    .but(sometimes(PAUSING_BRANCH, EFFECTS, FAILS))
                    .but(sometimes(SPEED_OF_REPLAY, PACED)),
            handler("sharedLimit").onlyIn(TYPESCRIPT).effects(12, "call").but(sometimes(LIMIT_OF_ALL_JOBS, PACED)),

            // What a handler holds while it waits
            handler("scratchFile").backlog(5, 1).result("#"),
            handler("fileLock").backlog(3, 1).effects("copy").parkAtOnce(),
            handler("fileLock").backlog(3, 1).effects("copy").but(CROWDED),
            handler("connectionPool").backlog(6, 2).effects("query").parkAtOnce(),
            handler("largePicture").backlog(8, 2).effects("scale").parkAtOnce(),
            handler("watchdog").effects(7, "look").parkAtOnce(),
            handler("watchdog").effects(7, "look").but(CROWDED),
            handler("transactionInSteps").backlog(3, 1).result("debit+credit"),
            handler("transactionAroundWait")
                    .backlog(4, 1)
                    .result("debit+credit")
                    .but(always(OPEN_TRANSACTION, RESULT)),

            // Time-outs that the handler catches
            handler("caughtTimeOuts")
                    .onlyIn(TYPESCRIPT)
                    .effects(2, "shop")
                    .attempts(2, 2)
                    .errorNames("shop")
                    .but(always(FAILED_TIME_OUT, FAILS)),
            handler("caughtTimeOuts")
                    .onlyIn(JAVA, PYTHON)
                    .effects(2, "shop")
                    .attempts(2, 2)
                    .errorNames("shop")
                    .but(always(FINAL_TIME_OUT, FAILS)),
            handler("timeOutsInsideSteps")
                    .effects(2, "shop")
                    .attempts(2, 2)
                    .errorNames("final", "independent")
                    .but(always(FAILED_LOOP, FAILS)),
            handler("signalBesideStep").result("confirmed").but(always(EARLIER_TIME_OUT, RESULT)),
            handler("fallbackThenError").backlog(2, 1).effects("invoice").attempts(2, 2),
            handler("fallbackThenTimeOut")
                    .backlog(2, 1)
                    .effects("invoice", "ship")
                    .attempts(2, 2),
            handler("fallbackThenSleep").backlog(2, 1).effects("invoice").but(PAYS_TWICE),

            // Code that lives beside a wait
            handler("mailAfterPause").backlog(3, 1).effects("mail"),
            handler("mailBesidePolling")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .backlog(3, 1)
                    .effects("mail"),
            handler("declinedBesideSleep")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .backlog(2, 1)
                    .effects("invoice")
                    .but(PAYS_TWICE),
            handler("mailAfterQuery").onlyIn(TYPESCRIPT).backlog(3, 1).effects("mail"),
            handler("mailWithCleanUp").onlyIn(TYPESCRIPT).backlog(3, 1).effects("mail"),
            handler("mailFromCallback").onlyIn(TYPESCRIPT).backlog(3, 1).effects("mail"),
            handler("queryUntilStopped")
                    .onlyIn(TYPESCRIPT)
                    .leavesWaitOpen()
                    .backlog(3, 1)
                    .effects("work"),
            handler("errorAfterRace")
                    .onlyIn(TYPESCRIPT)
                    .backlog(3, 1)
                    .effects("work")
                    .attempts(2, 2),

            // Races whose winner pauses
            handler("raceAfterPause").onlyIn(PYTHON, TYPESCRIPT).effects("order"),
            handler("raceAgainstSleep").onlyIn(PYTHON, TYPESCRIPT).effects("order"),
            handler("deadlineOverGroup").onlyIn(PYTHON, TYPESCRIPT).effects("order"),
            handler("secondDeadline").onlyIn(PYTHON, TYPESCRIPT).effects("order"),

            // A race that outlives its handler
            handler("raceBesideError")
                    .onlyIn(PYTHON, TYPESCRIPT)
                    .effects("order")
                    .attempts(3, 3),

            // A loop that holds the event loop of its worker
            handler("catchAllLoop").backlog(2, 1).blocksWorker());

    private Expectations() {}
}
