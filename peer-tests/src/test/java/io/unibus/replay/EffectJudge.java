package io.unibus.replay;

import io.unibus.replay.BranchOp.Fate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;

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
        /** The job or an attempt failed with an error that was not planned. */
        FAILURE
    }

    /** Allows for the rounding of the clocks of two clients. */
    private static final long MARGIN_MILLIS = 50;

    /** The latest try of some work. */
    private record Try(int run, String side, Fate fate) {}

    private final BiConsumer<Breach, String> onBreach;
    private final Map<Integer, BranchOp.Reported> ops = new HashMap<>();
    private final Map<Integer, Long> beginnings = new HashMap<>();
    private final Map<Integer, Try> tries = new HashMap<>();
    private final Set<Integer> returned = new HashSet<>();
    private final Set<Integer> sent = new HashSet<>();
    private final Set<Integer> lostRuns = new HashSet<>();

    /** The runs whose unfinished work may run again. */
    private final Set<Integer> brokenRuns = new HashSet<>();

    /** The names of the steps that a short native timer cancels. On a busy worker, it can fire before a replay has read their values. */
    private final List<String> hurriedSteps;

    private int runs;

    EffectJudge(BranchOp handler, BiConsumer<Breach, String> onBreach) {
        this.onBreach = onBreach;
        this.hurriedSteps = handler.find(BranchOp.Timeout.class)
                .filter(timer -> timer.cancels() && timer.millis() < 1_000)
                .flatMap(timer -> timer.find(BranchOp.Step.class))
                .map(BranchOp.Step::name)
                .toList();
        handler.find(BranchOp.Reported.class).forEach(op -> ops.put(op.id(), op));
    }

    /** Begins a run, and returns its number. */
    int beginRun() {
        return ++runs;
    }

    void begin(int id, long now) {
        beginnings.putIfAbsent(id, now);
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
        Fate fate = last == null || work.fate() == Fate.THROW_ALWAYS ? work.fate() : Fate.OK;
        tries.put(id, new Try(run, side, fate));
        if (fate == Fate.LOSE) {
            lostRuns.add(run);
            brokenRuns.add(run);
            return fate + " 0";
        }
        if (fate == Fate.THROW && work instanceof BranchOp.Step step && !step.keepsFailure()) {
            brokenRuns.add(run);
        }
        return fate + " " + (last == null && work instanceof BranchOp.Step step ? step.millis() : 0);
    }

    private void judgeRepetition(BranchOp.Work work, Try last, String side) {
        boolean wasInterrupted = brokenRuns.contains(last.run()) && !returned.contains(work.id());
        if (!last.side().equals(side)) {
            // No library sees a native timer fire, so a crash just after it can reopen its decision.
            if (!(wasInterrupted && work.parts().get(0) instanceof BranchOp.Timeout)) {
                onBreach.accept(Breach.BOTH_SIDES, "#" + work.id() + " acts on " + last.side() + " and on " + side);
            }
        } else if (!(wasInterrupted
                || work instanceof BranchOp.Hazard
                || last.fate() == Fate.THROW_ALWAYS
                || last.fate() == Fate.BUSY)) {
            onBreach.accept(Breach.REPEATED, "#" + work.id() + " works again");
        }
    }

    /** Takes an outcome. An error is judged only when it fails an attempt. */
    void end(int id, String outcome, long now) {
        if (outcome.startsWith("!")) {
            return;
        }
        returned.add(id);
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
    void attemptFailed(String code, String text) {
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

    int runs() {
        return runs;
    }

    private BranchOp.Reported op(int id) {
        return Objects.requireNonNull(ops.get(id));
    }
}
