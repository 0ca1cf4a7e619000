package io.unibus.replay;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.replay.EffectJudge.Breach;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** One handler with branches, its judge, and its trace up to the first breach. Thread-safe. */
final class BranchTrial {
    private static final int MAX_EVENTS = 5_000;

    final Family family;
    final long seed;
    final BranchOp handler;
    private final Language language;
    private final long start = System.currentTimeMillis();

    @GuardedBy("this")
    private final EffectJudge judge;

    @GuardedBy("this")
    private final List<String> trace = new ArrayList<>();

    @GuardedBy("this")
    private Optional<Breach> breach = Optional.empty();

    @GuardedBy("this")
    private String verdict = "passed";

    private volatile BooleanSupplier isWorkerSlow = () -> false;

    BranchTrial(Family family, Language language, long seed) {
        this.family = family;
        this.language = language;
        this.seed = seed;
        this.handler = new BranchGenerator(family, language, seed).handler();
        this.judge = new EffectJudge(handler, this::fail);
    }

    /** Returns a new trial of the same handler. */
    BranchTrial again() {
        return new BranchTrial(family, language, seed);
    }

    /** Sets the source that tells whether the worker is so slow that any timer may fire. */
    void excuseTimersIf(BooleanSupplier isSlow) {
        isWorkerSlow = isSlow;
    }

    /** Implements {@link Interpreter.World#report}. */
    synchronized String report(int run, String event, int id, String outcome) {
        String where = "run " + run + ": #" + id;
        switch (event) {
            case "run" -> {
                note("a run begins");
                return String.valueOf(judge.beginRun());
            }
            case "work" -> {
                note(where + " works" + (outcome.equals("-") ? "" : " on " + outcome));
                return judge.work(run, id, outcome);
            }
            case "begin" -> {
                note(where + " begins");
                judge.begin(run, id, Long.parseLong(outcome)); // the time of its sender, since it may arrive late
            }
            case "end" -> {
                note(where + " gives " + outcome);
                judge.end(run, id, outcome, System.currentTimeMillis());
            }
            case BranchWorker.STALL -> judge.stalled(run, outcome);
            case BranchWorker.PACE -> {
                note("run " + run + " warns: " + outcome);
                judge.diverged();
            }
            case "late" -> {
                note("run " + run + ": a timer of " + outcome + " ms fires");
                judge.timerFired(
                        run, Integer.parseInt(outcome), System.currentTimeMillis(), isWorkerSlow.getAsBoolean());
            }
            default -> {
                note("run " + run + " is over");
                judge.endRun(run);
            }
        }
        return "-";
    }

    synchronized void tell(String event, Consumer<EffectJudge> change) {
        note(event);
        change.accept(judge);
    }

    synchronized <T> T ask(Function<EffectJudge, T> query) {
        return query.apply(judge);
    }

    synchronized void note(String event) {
        if (trace.size() == MAX_EVENTS) {
            fail(Breach.HANG, "the job does not end");
        } else if (breach.isEmpty()) {
            trace.add("%6d ms  %s".formatted(System.currentTimeMillis() - start, event));
        }
    }

    synchronized void fail(Breach kind, String detail) {
        if (breach.isEmpty()) {
            // A released library does not stop a replay that cannot repeat such a timer.
            boolean isExcused = judge.isOverloaded() && (kind == Breach.STUCK || family.awaitsUpgrade());
            Breach found = isExcused ? Breach.OVERLOAD : kind;
            breach = Optional.of(found);
            verdict = found + ": " + detail;
        }
    }

    synchronized Optional<Breach> breach() {
        return breach;
    }

    boolean isRight() {
        return breach().isEmpty();
    }

    /** Returns whether the library is to blame for a breach. It is not for an overloaded machine, or for a stop behind a limiter in random order. */
    boolean isWrong() {
        return breach().filter(kind -> kind != Breach.OVERLOAD && !(kind.isLoud() && hasRandomOrder()))
                .isPresent();
    }

    /** Returns whether its steps pass a limiter in a random order, as threads always do. The changelog shows the edit for that. */
    private boolean hasRandomOrder() {
        return !followsGuide()
                || (language == Language.JAVA
                        && handler.find(BranchOp.Limit.class).findAny().isPresent());
    }

    boolean isLoud() {
        return breach().filter(Breach::isLoud).isPresent();
    }

    boolean followsGuide() {
        return BranchGenerator.followsGuide(handler);
    }

    synchronized int eventCount() {
        return trace.size();
    }

    synchronized String headline() {
        return "-Dunibus.language=" + language + " -Dunibus.family=" + family + " -Dunibus.seed=" + seed + " "
                + verdict;
    }

    synchronized String describe() {
        return headline() + "\nThe handler:\n" + handler.print() + "Its trace:\n"
                + String.join("\n", trace).indent(2);
    }
}
