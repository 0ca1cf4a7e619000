package io.unibus.replay;

import io.unibus.replay.BranchOp.Fate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Judges the effects of one handler with branches. It accepts any winner of a race, and knows nothing of what a worker stores. Not thread-safe. */
final class EffectJudge {
    /** The ways to break the law. */
    enum Breach {
        /** Work began on two sides of one decision. */
        BOTH_SIDES,
        /** Work began again, though no crash had interrupted it. */
        REPEATED,
        /** A use gave an outcome that nothing had caused. */
        WRONG_OUTCOME,
        HANG,
        /** The replay of a released library gave up waiting for an event of its past, as if the code had changed. */
        STALL,
        /** A replay let a timer fire that was ample for the work itself, and acted on that. */
        TIMER,
        /** The job's replays diverge again and again. */
        STUCK,
        /** The job or an attempt failed with an error that was not planned. */
        FAILURE,
        /** A slow machine has made a timer fire, which no replay can repeat. That ends a trial, but is no fault of the library. */
        OVERLOAD;

        /** Returns whether the job has stopped with an error, before any wrong effect. */
        boolean isLoud() {
            return this == STUCK || this == FAILURE || this == OVERLOAD;
        }
    }

    /** Allows for the rounding of the clocks of two clients. */
    private static final long MARGIN_MILLIS = 50;

    /** A replay may hold a step, and those before it, for as long as each first took. So a timer is ample only for far shorter steps. */
    private static final long SLOW_MILLIS = BranchGenerator.AMPLE_MILLIS / 3;

    /** The quiet after which the rules of 0.7.0 take a beginning for the effect of a timer. */
    private static final long LATE_MILLIS = 50;

    /** The latest try of some work. */
    private record Try(int number, int run, String side, Fate fate) {}

    private final BiConsumer<Breach, String> onBreach;
    private final Map<Integer, BranchOp.Reported> ops = new HashMap<>();
    private final Map<Integer, Long> beginnings = new HashMap<>();
    private final Map<Integer, Try> tries = new HashMap<>();

    /** The last run in which each operation has given a value, and in which a timer of each length has fired. */
    private final Map<Integer, Integer> returnedIn = new HashMap<>();

    private final Map<Integer, Integer> firedIn = new HashMap<>();
    private final Set<Integer> sent = new HashSet<>();
    private final Set<Integer> lostRuns = new HashSet<>();
    private final Set<Integer> endedRuns = new HashSet<>();

    /** The runs whose unfinished work may run again. */
    private final Set<Integer> brokenRuns = new HashSet<>();

    /** The operations that were cancelled after their run had ended, and the runs in which a native timer has fired as late. */
    private final Set<Integer> cutOff = new HashSet<>();

    private final Set<Integer> outlivedRuns = new HashSet<>();

    /** The names of the steps that a short native timer cancels. On a busy worker, it can fire before a replay has read their values. */
    private final List<String> hurriedSteps;

    /** The ids of the steps inside a native timer of a few seconds. */
    private final Set<Integer> timedSteps;

    /** The beginnings of those that are open, and have given no value in any run. */
    private final Map<Integer, Long> timedSince = new HashMap<>();

    /** True if one of them was slow before it first gave a value. */
    private boolean wasSlow;

    /** Without native timers and pauses, only a busy machine makes a beginning late. */
    private final boolean isPrompt;

    /** The time of the last event of each run, and the runs in which an operation has begun long after that. */
    private final Map<Integer, Long> lastEvents = new HashMap<>();

    private final Set<Integer> lateRuns = new HashSet<>();

    /** For each step whose error is caught by its class, the id of the decision that follows. */
    private final Map<Integer, Integer> fallbacks = new HashMap<>();

    /** The runs in which an ample timer has fired without an excuse. */
    private final Set<Integer> stalledRuns = new HashSet<>();

    private boolean isOverloaded;
    private boolean hasDiverged;
    private int runs;

    EffectJudge(BranchOp handler, BiConsumer<Breach, String> onBreach) {
        this.onBreach = onBreach;
        this.isPrompt = Stream.of(BranchOp.Timeout.class, BranchOp.Pause.class, BranchOp.Retry.class)
                .allMatch(kind -> handler.find(kind).findAny().isEmpty());
        this.hurriedSteps = handler.find(BranchOp.Timeout.class)
                .filter(timer -> timer.cancels() && timer.millis() < 1_000)
                .flatMap(timer -> timer.find(BranchOp.Step.class))
                .map(BranchOp.Step::name)
                .toList();
        this.timedSteps = handler.find(BranchOp.Timeout.class)
                .filter(timer -> timer.millis() == BranchGenerator.AMPLE_MILLIS)
                .flatMap(timer -> timer.find(BranchOp.Step.class))
                .map(BranchOp.Step::id)
                .collect(Collectors.toSet());
        handler.find(BranchOp.Reported.class).forEach(op -> ops.put(op.id(), op));
        handler.find(BranchOp.Act.class)
                .filter(act -> act.body() instanceof BranchOp.CatchClass)
                .forEach(act ->
                        act.body().find(BranchOp.Work.class).forEach(step -> fallbacks.put(step.id(), act.id())));
    }

    /** Begins a run, and returns its number. */
    int beginRun() {
        return ++runs;
    }

    void endRun(int run) {
        endedRuns.add(run);
    }

    /** Takes the warning of a replay. Python loses a run by cancelling its handler, and the library notes that like any other cancel. */
    void stalled(int run, String warning) {
        if (isPrompt && lateRuns.stream().anyMatch(late -> late < run && brokenRuns.contains(late))) {
            // 0.7.0 takes that for a timer, and holds a stored step without a closing until its time-out.
            onBreach.accept(Breach.OVERLOAD, "an operation has begun late in a run that was cut off");
        } else if (lostRuns.isEmpty() || !warning.contains("in vain for the cancel of")) {
            onBreach.accept(Breach.STALL, "run " + run + " warns: " + warning);
        }
    }

    /** Takes the end of a replay that has diverged, which interrupts the work that it had taken up again. */
    void diverged() {
        hasDiverged = true;
        brokenRuns.add(runs);
    }

    /** Returns whether a timer that cancels nothing has fired in a run, although all its steps have returned. No library can see that. */
    private boolean isTied(int run, BranchOp.Timeout timer) {
        return !timer.cancels()
                && firedIn.getOrDefault(timer.millis(), 0) == run
                && timer.find(BranchOp.Step.class).allMatch(step -> returnedIn.getOrDefault(step.id(), 0) == run);
    }

    void begin(int run, int id, long now) {
        if (op(id) instanceof BranchOp.Act act && act.body() instanceof BranchOp.Timeout timer && isTied(run, timer)) {
            isOverloaded = true;
        }
        if (now - lastEvents.getOrDefault(run, now) >= LATE_MILLIS) {
            lateRuns.add(run);
        }
        lastEvents.merge(run, now, Math::max);
        beginnings.putIfAbsent(id, now);
        if (timedSteps.contains(id) && !returnedIn.containsKey(id)) {
            timedSince.put(id, now);
        }
    }

    /** Takes the firing of a native timer. One of a few seconds must not fire, unless its step or the worker is really slow. */
    void timerFired(int run, int millis, long now, boolean isWorkerSlow) {
        firedIn.put(millis, run);
        if (endedRuns.contains(run)) {
            outlivedRuns.add(run);
        }
        if (millis == BranchGenerator.AMPLE_MILLIS && !endedRuns.contains(run)) {
            if (isWorkerSlow || isSlow(now)) {
                isOverloaded = true;
            } else {
                stalledRuns.add(run);
            }
        }
    }

    private boolean isSlow(long now) {
        return wasSlow || timedSince.values().stream().anyMatch(since -> now - since > SLOW_MILLIS);
    }

    private static boolean followsAmpleTimer(BranchOp.Work work) {
        return work.find(BranchOp.Timeout.class)
                .limit(1)
                .anyMatch(timer -> timer.millis() == BranchGenerator.AMPLE_MILLIS);
    }

    /** Begins some work, on one side of a decision. Returns its fate, and the milliseconds that it takes. */
    String work(int run, int id, String side) {
        if (lostRuns.contains(run)) {
            return Fate.LOSE + " 0";
        }
        BranchOp.Work work = (BranchOp.Work) op(id);
        Try last = tries.get(id);
        if (last != null) {
            judgeRepetition(work, last, side);
        }
        if (side.equals("late") && stalledRuns.contains(run) && followsAmpleTimer(work)) {
            onBreach.accept(Breach.TIMER, "#" + id + " acts on an ample timer");
        }
        int number = last == null ? 1 : last.number() + 1;
        int failures = work instanceof BranchOp.Tried tried ? tried.failures() : 1;
        Fate fate = number <= failures || work.fate() == Fate.THROW_ALWAYS ? work.fate() : Fate.OK;
        tries.put(id, new Try(number, run, side, fate));
        if (fate == Fate.LOSE) {
            lostRuns.add(run);
            brokenRuns.add(run);
            return fate + " 0";
        }
        if (fate == Fate.THROW && work instanceof BranchOp.Step step && !step.keepsFailure()) {
            brokenRuns.add(run);
        }
        return fate + " " + (last == null ? firstMillisOf(work) : 0);
    }

    private static int firstMillisOf(BranchOp.Work work) {
        if (work instanceof BranchOp.Tried tried) {
            return tried.millis();
        }
        return work instanceof BranchOp.Step step ? step.millis() : 0;
    }

    private void judgeRepetition(BranchOp.Work work, Try last, String side) {
        boolean wasInterrupted = brokenRuns.contains(last.run()) && !returnedIn.containsKey(work.id());
        if (!last.side().equals(side)) {
            onBreach.accept(Breach.BOTH_SIDES, "#" + work.id() + " acts on " + last.side() + " and on " + side);
        } else if (hasWorked(fallbacks.getOrDefault(work.id(), 0))) {
            onBreach.accept(Breach.BOTH_SIDES, "#" + work.id() + " works after its fallback");
        } else if (!(wasInterrupted
                || wasCutOffByOwnTimer(work, last)
                || work instanceof BranchOp.Hazard
                || work instanceof BranchOp.Crash
                || (last.fate() == Fate.DECLINE && mayTryAgain(work, last))
                || last.fate() == Fate.THROW_ALWAYS
                || last.fate() == Fate.BUSY)) {
            onBreach.accept(Breach.REPEATED, "#" + work.id() + " works again");
        }
    }

    /** Returns whether the handler's own timer has cancelled some work after its attempt had failed, so that the next one must do it. */
    private boolean wasCutOffByOwnTimer(BranchOp.Work work, Try last) {
        return cutOff.remove(work.id()) && outlivedRuns.contains(last.run()) && !returnedIn.containsKey(work.id());
    }

    /** Returns whether declined work has tries left, or has got them anew from an attempt that was lost or has failed. */
    private boolean mayTryAgain(BranchOp.Work work, Try last) {
        return (work instanceof BranchOp.Tried tried && last.number() < tried.attempts())
                || !brokenRuns.isEmpty()
                || tries.keySet().stream().anyMatch(id -> op(id) instanceof BranchOp.Hazard);
    }

    /** Takes an outcome. An error is judged only when it fails an attempt. */
    void end(int run, int id, String outcome, long now) {
        lastEvents.merge(run, now, Math::max);
        Long since = timedSince.remove(id);
        wasSlow |= since != null && now - since > SLOW_MILLIS;
        if (outcome.equals("!cancelled") && endedRuns.contains(run)) {
            cutOff.add(id);
        }
        if (outcome.startsWith("!")) {
            return;
        }
        returnedIn.put(id, run);
        if (!isCaused(op(id), outcome, now + MARGIN_MILLIS)) {
            onBreach.accept(Breach.WRONG_OUTCOME, "#" + id + " gives " + outcome);
        }
    }

    private boolean isCaused(BranchOp.Reported op, String outcome, long now) {
        int id = op.id();
        boolean isOwn = outcome.equals("v" + id);
        if (op instanceof BranchOp.Cued wait) {
            return outcome.equals("none")
                    ? wait.limit().filter(limit -> hasLasted(id, limit, now)).isPresent()
                    : isOwn && sent.contains(id);
        } else if (op instanceof BranchOp.Sleep sleep) {
            return hasLasted(id, sleep.millis(), now);
        } else if (op instanceof BranchOp.Work) {
            return isOwn && hasWorked(id);
        }
        return isOwn || !(op instanceof BranchOp.Join);
    }

    /** Takes the error of an attempt, as the queue has it. */
    void attemptFailed(String code, String text, long now) {
        if (code.equals("replay-diverged") && timedSteps.stream().anyMatch(id -> text.contains("'n" + id + "'"))) {
            isOverloaded |= isSlow(now); // the report of that timer may still be on its way
        }
        boolean keepsItsSide = code.equals("replay-diverged")
                && hurriedSteps.stream().anyMatch(name -> text.contains("'" + name + "'"));
        if (!keepsItsSide && !code.equals("planned") && !(code.equals("abandoned") && !lostRuns.isEmpty())) {
            onBreach.accept(Breach.FAILURE, code + ": " + text);
        }
    }

    /** Takes the end of a worker, which may have cancelled the latest run. */
    void workerStopped() {
        brokenRuns.add(runs);
    }

    /** Takes the sending of a signal or an answer. */
    void sending(int id) {
        sent.add(id);
    }

    boolean hasWorked(int id) {
        return tries.containsKey(id);
    }

    /** Returns whether an operation first began at least so long ago. */
    boolean hasLasted(int id, long millis, long now) {
        Long beginning = beginnings.get(id);
        return beginning != null && now - beginning >= millis;
    }

    /** Returns whether a timer has fired because the machine was slow. */
    boolean isOverloaded() {
        return isOverloaded;
    }

    boolean hasLostRun() {
        return !lostRuns.isEmpty();
    }

    boolean hasDiverged() {
        return hasDiverged;
    }

    int runs() {
        return runs;
    }

    private BranchOp.Reported op(int id) {
        return Objects.requireNonNull(ops.get(id));
    }
}
