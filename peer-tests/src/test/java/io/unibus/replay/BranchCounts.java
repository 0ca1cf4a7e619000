package io.unibus.replay;

import java.util.List;
import java.util.function.Predicate;

/** Counts what a batch of handlers with branches has in it, and how they have ended. */
record BranchCounts(List<BranchTrial> trials) {
    /** Returns those that have a wrong effect, or hang. */
    List<BranchTrial> wrong() {
        return trials.stream()
                .filter(trial -> !trial.isRight() && !trial.isLoud())
                .toList();
    }

    /** Returns those that follow the guide, but fail or stay stuck. */
    List<BranchTrial> loud() {
        return trials.stream()
                .filter(trial -> trial.followsGuide() && trial.isLoud())
                .toList();
    }

    double loudShare() {
        return (double) loud().size() / Math.max(1, count(BranchTrial::followsGuide));
    }

    String describe() {
        return """
                %d handlers: %d catch an error by its class, %d have tries, %d a native timer in a branch, %d a limiter, and %d lose an attempt.
                  %d have a wrong effect, or hang.
                  %d of the %d that follow the guide fail or stay stuck, which is %.2f %%. So do %d others.
                  %d are right after a replay that has diverged.
                """.formatted(
                        trials.size(),
                        countWith(BranchOp.CatchClass.class),
                        countWith(BranchOp.Tried.class),
                        count(trial -> BranchGenerator.hasTimerInBranch(trial.handler)),
                        countWith(BranchOp.Limit.class),
                        count(trial -> trial.ask(EffectJudge::hasLostRun)),
                        wrong().size(),
                        loud().size(),
                        count(BranchTrial::followsGuide),
                        100 * loudShare(),
                        count(trial -> trial.isLoud() && !trial.followsGuide()),
                        count(trial -> trial.isRight() && trial.ask(EffectJudge::hasDiverged)));
    }

    private long countWith(Class<? extends BranchOp> kind) {
        return count(trial -> trial.handler.find(kind).findAny().isPresent());
    }

    private long count(Predicate<BranchTrial> condition) {
        return trials.stream().filter(condition).count();
    }
}
