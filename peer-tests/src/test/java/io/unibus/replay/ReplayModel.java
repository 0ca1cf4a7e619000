package io.unibus.replay;

import io.unibus.replay.Op.Fate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Judges the events of one job by the law: its steps and children have the effects of one uninterrupted run, or it fails for a mistake of its
 * handler. It knows work by its id, and nothing of how a worker names or stores it. An outcome is a value, or {@code !} and a code. Not thread-safe.
 */
final class ReplayModel {
    private static final String ASLEEP = "!asleep";

    /** The outcomes of calls in a run that is over. A job never fails with them. */
    private static final Set<String> CUT_OFF = Set.of(ASLEEP, "!cancelled", "!ended");

    /** No generated handler needs so many runs, unless an error that is final uses up its attempts. */
    private static final int MAX_RUNS = 90;

    /** A replay that diverges is repeated once, and then leaves its job stuck. */
    private static final int DIVERGING_RUNS = 2;

    /** One run of the handler. */
    private static final class Run {
        final List<Integer> changes = new ArrayList<>();
        final Set<String> errors = new HashSet<>();
        final Set<Integer> open = new HashSet<>();
        final Set<Integer> begunTooLate = new HashSet<>();
        final List<Decision> decisions = new ArrayList<>();

        /** For each step or spawn that is new in this run, the decisions that it follows. */
        final Map<Integer, List<Decision>> follows = new HashMap<>();

        long start;
        boolean isLost;
        boolean isAsleep;
    }

    /** The outcome of a step's work that must last, unless its run is lost before the step returns. */
    private record Effect(String outcome, Run run) {}

    private record DecisionKey(int call, int child) {}

    private final List<Op> handler;
    private final boolean usesThreads;
    private final LongSupplier clock;
    private final Consumer<String> onBreach;
    private final Map<Integer, Op.Call> calls = new HashMap<>();
    private final Map<Integer, Op.Child> children = new HashMap<>();
    private final List<Run> runs = new ArrayList<>();
    private final StepErrors stepErrors;
    private final Set<Integer> begun = new HashSet<>();
    private final Map<Integer, Integer> tries = new HashMap<>();
    private final Map<Integer, Effect> effects = new HashMap<>();

    /** The last outcome of each call that has returned, or has kept its failure. */
    private final Map<Integer, String> outcomes = new HashMap<>();

    /** The number of times that each child that was spawned may still reach an end. */
    private final Map<Integer, Integer> childLives = new HashMap<>();

    private final Map<String, Integer> childOfOutcome = new HashMap<>();
    private final Map<DecisionKey, Decision> decisions = new HashMap<>();
    private final Map<Integer, SignalTimes> signals = new HashMap<>();
    private final Map<Integer, QuestionHistory> questions = new HashMap<>();

    /** The outcomes with which an attempt may end. */
    private final Set<String> deserved = new HashSet<>();

    /** The outcome with which the job must now fail; empty while its handler has made no mistake. */
    private String mistake = "";

    private boolean isRetried;

    ReplayModel(List<Op> handler, boolean usesThreads, LongSupplier clock, Consumer<String> onBreach) {
        this.handler = handler;
        this.usesThreads = usesThreads;
        this.clock = clock;
        this.onBreach = onBreach;
        this.stepErrors = new StepErrors(handler);
        Op.find(Op.Call.class, handler).forEach(call -> calls.put(call.id(), call));
        Op.find(Op.Spawn.class, handler)
                .forEach(spawn -> spawn.later().forEach(child -> children.put(child.id(), child)));
    }

    /** Begins a run. Returns its number, followed by the spawns that have their later lists, by the added steps, and by each question once for each change. */
    List<Integer> beginRun() {
        require(mistake.isEmpty(), "the handler runs again after its mistake", mistake);
        require(runs.size() < MAX_RUNS, "the handler runs again and again", runs.size());
        Run run = new Run();
        run.start = clock.getAsLong();
        Op.find(Op.Spawn.class, handler)
                .map(Op.Spawn::id)
                .filter(outcomes::containsKey)
                .forEach(run.changes::add);
        Op.find(Op.Added.class, handler)
                .filter(added -> tries.containsKey(added.after()))
                .map(added -> added.step().id())
                .filter(id ->
                        runs.stream().filter(each -> each.changes.contains(id)).count() < DIVERGING_RUNS)
                .forEach(run.changes::add);
        runs.add(run);
        Op.find(Op.Ask.class, handler)
                .forEach(ask ->
                        run.changes.addAll(Collections.nCopies(historyOf(ask).changesBefore(runs.size()), ask.id())));
        return Stream.concat(Stream.of(runs.size()), run.changes.stream()).toList();
    }

    void begin(int number, int id) {
        Run run = runs.get(number - 1);
        Op.Call call = call(id);
        boolean isNew = begun.add(id);
        run.open.add(id);
        if (run.isAsleep || !mistake.isEmpty()) {
            run.begunTooLate.add(id);
        }
        if (!(call instanceof Op.Step || call instanceof Op.Hazard)) {
            (isNew ? decisions.values() : run.decisions).forEach(Decision::doubt);
        }
        if (call instanceof Op.Spawn spawn) {
            listOf(spawn, run).forEach(child -> childLives.putIfAbsent(child.id(), 1));
            run.follows.put(id, isNew ? List.copyOf(run.decisions) : List.of());
            if (!listOf(spawn, run).equals(spawn.children())) {
                decisions.values().forEach(Decision::doubt);
            }
        } else if (call instanceof Op.Ask ask && ask.course().isAskedTwice() && run.changes.contains(id)) {
            decisions.values().forEach(Decision::doubt);
        } else if (call instanceof Op.Wait wait) {
            wait.millis().ifPresent(millis -> timesOf(wait).dueAfter(run.start + millis));
        }
    }

    /** Does the work of a step, a hazard or a child. Returns its fate, and its value or code. */
    String work(int number, int id) {
        Op.Child child = children.get(id);
        if (child == null && runs.get(number - 1).isLost) {
            return Fate.LOSE + " lost";
        }
        List<Fate> fates = child == null ? fatesOf(call(id)) : child.fates();
        int count = tries.merge(id, 1, Integer::sum);
        Fate fate = count <= fates.size() ? fates.get(count - 1) : Fate.OK;
        String outcome = switch (fate) {
            case OK -> "v" + id + "." + count;
            case THROW -> "!flaky-" + id + "-" + count;
            case FAIL -> "!fatal-" + id + "-" + count;
            case LOSE -> "!abandoned";
            case INVALID -> "!invalid-value";
            case LARGE -> "!too-large";
        };
        if (child == null) {
            worked(runs.get(number - 1), id, fate, outcome);
        } else {
            require(childLives.getOrDefault(id, 0) > 0, "a child runs again", id);
            if (fate == Fate.OK || fate == Fate.FAIL) {
                childLives.merge(id, -1, Integer::sum);
                childOfOutcome.put(outcome, id);
            }
        }
        return fate + " " + outcome.replace("!", "");
    }

    private void worked(Run run, int id, Fate fate, String outcome) {
        if (call(id) instanceof Op.Step step) {
            Effect earlier = effects.remove(id);
            require(earlier == null || (earlier.run().isLost && !outcomes.containsKey(id)), "a step runs again", id);
            require(!run.begunTooLate.contains(id), "a step runs after a wait or a mistake has ended its run", id);
            require(!run.changes.contains(id), "a replay that has taken another path starts work", id);
            require(!stepErrors.hasFinalError(id), "a step runs after its fallback", id);
            require(
                    step.attempts() == 1
                            || run.errors.stream().noneMatch(error -> error.startsWith("!fatal-" + id + "-")),
                    "a step has another try after a permanent error",
                    id);
            stepErrors.worked(id, fate);
            if (fate == Fate.LARGE || fate == Fate.INVALID) {
                mistake = outcome;
            } else if (fate == Fate.OK || (step.keepsFailure() && fate != Fate.LOSE)) {
                effects.put(id, new Effect(outcome, run));
                run.follows.put(id, List.copyOf(run.decisions));
                decisions.values().forEach(Decision::doubt);
            }
        }
        if (fate != Fate.OK) {
            run.errors.add(outcome);
            deserved.add(outcome);
        }
        run.isLost |= fate == Fate.LOSE;
    }

    void end(int number, int id, String outcome) {
        Run run = runs.get(number - 1);
        Op.Call call = call(id);
        run.open.remove(id);
        if (run.isLost || !mistake.isEmpty()) {
            return;
        }
        if (CUT_OFF.contains(outcome)) {
            if (call instanceof Op.Wait wait && !run.isAsleep && outcome.equals(ASLEEP)) {
                wait.millis().ifPresent(millis -> timesOf(wait).dueBefore(clock.getAsLong() + millis));
            }
            if (call instanceof Op.Ask ask && outcome.equals(ASLEEP)) {
                historyOf(ask).waited();
            }
            run.isAsleep |= outcome.equals(ASLEEP);
        } else if (call instanceof Op.Step step) {
            endStep(run, step, outcome);
        } else if (call instanceof Op.Spawn spawn) {
            endSpawn(run, spawn, outcome);
        } else if (call instanceof Op.Join join) {
            endJoin(run, join, outcome);
        } else if (call instanceof Op.Wait wait) {
            endWait(run, wait, outcome);
        } else if (call instanceof Op.Ask ask) {
            endAsk(run, ask, outcome);
        } else if (call instanceof Op.Misuse) {
            require(outcome.startsWith("!"), "a wrong argument is accepted", id);
            mistake = "!failed";
        } else {
            require(!outcome.startsWith("!") || run.errors.contains(outcome), "a call fails without a cause", outcome);
        }
    }

    private void endStep(Run run, Op.Step step, String outcome) {
        int id = step.id();
        Effect effect = effects.get(id);
        if (effect != null && effect.outcome().equals(outcome)) {
            stored(run, id, outcome);
        } else {
            boolean isNew = run.errors.contains(outcome) && !outcomes.containsKey(id);
            require(isNew || stepErrors.mayRepeat(id, outcome), "a step has an outcome that is not its own", id);
            require(
                    !outcome.startsWith("!flaky-" + id + "-") || tries.getOrDefault(id, 0) >= step.attempts(),
                    "a step gives an error before its last try",
                    id);
            stepErrors.give(id, outcome);
            run.errors.add(outcome);
        }
    }

    private void stored(Run run, int id, String outcome) {
        outcomes.put(id, outcome);
        run.decisions.forEach(Decision::doubt);
        run.follows.getOrDefault(id, List.of()).forEach(Decision::settle);
    }

    private void endSpawn(Run run, Op.Spawn spawn, String outcome) {
        boolean isMixedUp = run.changes.contains(spawn.id()) && mixesUp(spawn);
        if (isMixedUp && outcome.equals("!child-changed")) {
            mistake = outcome;
        } else {
            require(!outcome.startsWith("!"), "a spawn fails without a cause", outcome);
            // A retry may have dropped the earlier children. The join then shows whether each result is the right one.
            require(!isMixedUp || isRetried, "a name stands for another request unnoticed", spawn.id());
            stored(run, spawn.id(), outcome);
        }
    }

    /** Returns whether the later list gives a name another service, or the request of a sibling. */
    private static boolean mixesUp(Op.Spawn spawn) {
        return spawn.children().stream()
                .anyMatch(old -> spawn.later().stream()
                        .filter(later -> later.id() == old.id())
                        .anyMatch(later -> !later.service().equals(old.service())
                                || (spawn.naming() == Op.Naming.BY_INDEX
                                        && spawn.later().indexOf(later)
                                                != spawn.children().indexOf(old))));
    }

    private void endJoin(Run run, Op.Join join, String outcome) {
        List<Integer> ids = listOf((Op.Spawn) call(join.spawn()), run).stream()
                .map(Op.Child::id)
                .toList();
        if (outcome.startsWith("!")) {
            int child = childOfOutcome.getOrDefault(outcome, 0);
            require(join.raises() && ids.contains(child), "a join fails without a cause", outcome);
            joined(run, join, child, outcome);
            childOfOutcome.forEach((result, sibling) -> { // all have ended, and only a retry could have cancelled one
                if (result.startsWith("v") && ids.contains(sibling) && !isRetried) {
                    joined(run, join, sibling, result);
                }
            });
            run.errors.add(outcome);
            deserved.add(outcome);
        } else {
            String[] each = outcome.substring(1, outcome.length() - 1).split(",", -1);
            for (int i = 0; i < ids.size(); i++) {
                joined(run, join, ids.get(i), each[i]);
            }
            outcomes.put(join.id(), outcome);
        }
    }

    private void joined(Run run, Op.Join join, int child, String outcome) {
        boolean isJoinedAgain =
                decisions.keySet().stream().anyMatch(key -> key.child() == child && key.call() < join.id());
        boolean isOwn = childOfOutcome.getOrDefault(outcome, 0) == child;
        boolean isLate = outcome.equals("!deadline") && join.millis().isPresent();
        boolean isGivenUp =
                isJoinedAgain && isRetried && Set.of("!deadline", "!cancelled").contains(outcome);
        require(isOwn || isLate || isGivenUp, "a child has an outcome that is not its own", child);
        decision(run, join.id(), child).see(outcome, isOwn && !isJoinedAgain).ifPresent(onBreach);
    }

    private void endWait(Run run, Op.Wait wait, String outcome) {
        Decision decision = decision(run, wait.id(), 0);
        SignalTimes times = timesOf(wait);
        if (decision.isUndecided() && outcome.equals("yes")) {
            require(times.mayBeHeard(), "a wait hears a signal that does not count", wait.sending());
        } else if (decision.isUndecided()) {
            require(
                    outcome.equals("none") && times.mayTimeOut(clock.getAsLong()),
                    "a wait ends without a cause",
                    wait.id());
        }
        decision.see(outcome, times.precedesRetry()).ifPresent(onBreach);
        outcomes.put(wait.id(), outcome);
    }

    private void endAsk(Run run, Op.Ask ask, String outcome) {
        if (ask.course() == Op.Course.EVER_CHANGING && outcome.equals("!question-changed")) {
            mistake = outcome;
            return;
        }
        int changes = Collections.frequency(run.changes, ask.id());
        boolean isLate = outcome.equals("none") && ask.course().timesOut();
        require(isLate || outcome.equals("Yes-v" + changes), "a question has an outcome that is not its own", ask.id());
        decision(run, ask.id(), 0).see(isLate ? outcome : "yes", changes > 0).ifPresent(onBreach);
        outcomes.put(ask.id(), outcome);
        historyOf(ask).returned();
    }

    /**
     * Takes the sight of a job that has parked for a question. If it is asked only once, the branches beside it have acted on their
     * answers, unless one of them asks again. Its old answer may have won a race, so the others wait for the new one.
     */
    void asks(Op.Ask ask) {
        if (usesThreads || ask.course() != Op.Course.ANSWERED) {
            return;
        }
        Op.find(Op.All.class, handler)
                .map(all -> List.<Op>of(all))
                .filter(branches -> Op.find(Op.Ask.class, branches).anyMatch(ask::equals))
                .filter(branches -> Op.find(Op.Ask.class, branches)
                        .noneMatch(other -> historyOf(other).isAskedAgain()))
                .flatMap(branches -> Op.find(Op.If.class, branches))
                .filter(choice -> historyOf((Op.Ask) call(choice.call())).isAnswered())
                .flatMap(choice -> Op.find(Op.Step.class, choice.body()))
                .forEach(step ->
                        require(tries.containsKey(step.id()), "an approved step waits for another answer", step.id()));
    }

    void answered(Op.Ask ask, String text) {
        require(historyOf(ask).answer(text), "a question is asked again without a change", ask.id());
    }

    private QuestionHistory historyOf(Op.Ask ask) {
        return questions.computeIfAbsent(ask.id(), first -> new QuestionHistory(ask.course()));
    }

    private Decision decision(Run run, int call, int child) {
        Decision decision = decisions.computeIfAbsent(new DecisionKey(call, child), first -> new Decision());
        run.decisions.add(decision);
        return decision;
    }

    /** Takes the sight of a job that has parked, with the names of its children. What began together with that wait must have run. */
    void waits(Op.Wait wait, List<String> childNames) {
        neighboursOf(wait).forEach(first -> {
            if (!usesThreads && first instanceof Op.Step step) {
                require(tries.containsKey(step.id()), "a step beside a wait has not run", step.id());
            } else if (!usesThreads && first instanceof Op.Spawn spawn) {
                require(
                        childNames.stream().anyMatch(name -> name.startsWith(spawn.name())),
                        "a spawn beside a wait has not run",
                        spawn.id());
            }
        });
    }

    private Stream<Op> neighboursOf(Op op) {
        return Op.find(Op.All.class, handler)
                .filter(all -> all.blocks().contains(List.of(op)))
                .flatMap(all -> all.blocks().stream().map(block -> block.get(0)))
                .filter(first -> !first.equals(op));
    }

    void attemptFailed(String outcome) {
        if (outcome.equals("!cancelled") && isRetried && lacksChildOfStoredStep()) {
            mistake = outcome;
        }
        require(deserved.contains(outcome) || outcome.equals(mistake), "an attempt fails without a cause", outcome);
    }

    /** Returns whether a child has not ended that no replay can spawn anew. */
    private boolean lacksChildOfStoredStep() {
        return Op.find(Op.Step.class, handler)
                .filter(step -> outcomes.containsKey(step.id()))
                .flatMap(step -> Op.find(Op.Spawn.class, step.body()))
                .filter(spawn -> !isJoined(spawn))
                .flatMap(spawn -> spawn.children().stream())
                .anyMatch(child -> !childOfOutcome.containsValue(child.id()));
    }

    /** Takes a failure for good, and returns whether a retry makes sense. */
    boolean failed(String outcome) {
        require(
                mistake.isEmpty() ? outcome.startsWith("!fatal") || isFinal(outcome) : outcome.equals(mistake),
                "the job fails with a wrong code",
                outcome);
        return mistake.isEmpty();
    }

    /** Returns whether an error of a step comes again in each replay. */
    boolean isFinal(String error) {
        return stepErrors.isFinal(error);
    }

    /** Takes a failure that a retry has not cured. A probe ends early at a question that is asked again, and so needs another retry. */
    void failedAgain(String outcome) {
        boolean asksAgain =
                Op.find(Op.Ask.class, handler).anyMatch(ask -> historyOf(ask).changesBefore(runs.size()) > 0);
        boolean isExplained = isFinal(outcome) || childOfOutcome.containsKey(outcome) || asksAgain;
        require(isExplained, "a retry has not tried a step again", outcome);
    }

    void retry() {
        isRetried = true;
        decisions.values().forEach(Decision::retry);
        signals.values().forEach(SignalTimes::retry);
        questions.values().forEach(QuestionHistory::retry);
        childLives.replaceAll((child, lives) -> isFinal(child) ? lives : lives + 1);
    }

    private boolean isFinal(int child) {
        return decisions.entrySet().stream()
                .anyMatch(each ->
                        each.getKey().child() == child && each.getValue().isFinal());
    }

    /** Compares the effects of a job that is done with those of one run. */
    void done() {
        require(mistake.isEmpty(), "the job is done in spite of its mistake", mistake);
        walk(handler);
    }

    private void walk(List<Op> block) {
        for (Op op : block) {
            if (op instanceof Op.If choice) {
                boolean holds = outcomes.getOrDefault(choice.call(), "").contains(choice.contains());
                walk(holds ? choice.body() : choice.otherwise());
                Op.find(Op.Call.class, holds ? choice.otherwise() : choice.body())
                        .filter(ReplayModel::hasEffect)
                        .forEach(call -> require(
                                !outcomes.containsKey(call.id()), "both ways of a choice have effects", call.id()));
            } else if (op instanceof Op.Call call && hasEffect(call) && !outcomes.containsKey(call.id())) {
                onBreach.accept("an effect is missing: " + call.id());
            } else if (op instanceof Op.Spawn spawn && !isJoined(spawn)) {
                spawn.children()
                        .forEach(child -> require(
                                childOfOutcome.containsValue(child.id()),
                                "the job has not waited for a child",
                                child.id()));
            } else if (op instanceof Op.Try guarded) { // which of its steps run depends on their failures
                require(
                        !(guarded.rethrows()
                                && guarded.body().get(0) instanceof Op.Step step
                                && stepErrors.hasFinalError(step.id())),
                        "the job is done after its undo",
                        guarded.body());
            } else if (!(op instanceof Op.Added)) {
                op.blocks().forEach(this::walk);
            }
        }
    }

    private boolean isJoined(Op.Spawn spawn) {
        return Op.find(Op.Join.class, handler).anyMatch(join -> join.spawn() == spawn.id());
    }

    private static boolean hasEffect(Op.Call call) {
        return call instanceof Op.Step || call instanceof Op.Spawn;
    }

    /** Takes the parts with which a follower of a job that is done has ended, without a gap. */
    void shown(List<String> parts) {
        Op.find(Op.Step.class, handler).filter(Op.Step::emits).forEach(step -> {
            int least = outcomes.getOrDefault(step.id(), "").startsWith("v") ? 1 : 0;
            for (String part : List.of("<" + step.id(), step.id() + ">")) {
                int count = Collections.frequency(parts, part);
                require(
                        count >= least && count <= 1,
                        "a follower does not have a step's text once",
                        part + " in " + parts);
            }
        });
    }

    boolean hasFailedChild() {
        return childOfOutcome.keySet().stream().anyMatch(outcome -> outcome.startsWith("!"));
    }

    boolean hasFinalFailureOfChild() {
        return decisions.entrySet().stream()
                .anyMatch(each -> each.getKey().child() > 0
                        && each.getValue().isFinal()
                        && each.getValue().isBad());
    }

    /** Returns whether the latest run is in a call. */
    boolean isOpen(Op.Call call) {
        return !runs.isEmpty() && runs.get(runs.size() - 1).open.contains(call.id());
    }

    boolean hasChildren() {
        return !childLives.isEmpty();
    }

    boolean hasReturned(Op.Call call) {
        return outcomes.containsKey(call.id());
    }

    SignalTimes timesOf(Op.Wait wait) {
        return signals.computeIfAbsent(wait.id(), first -> new SignalTimes());
    }

    private static List<Fate> fatesOf(Op.Call call) {
        return call instanceof Op.Step step ? step.fates() : ((Op.Hazard) call).fates();
    }

    private static List<Op.Child> listOf(Op.Spawn spawn, Run run) {
        return run.changes.contains(spawn.id()) ? spawn.later() : spawn.children();
    }

    private Op.Call call(int id) {
        return Objects.requireNonNull(calls.get(id));
    }

    private void require(boolean holds, String breach, Object detail) {
        if (!holds) {
            onBreach.accept(breach + ": " + detail);
        }
    }
}
