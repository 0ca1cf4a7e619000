package io.unibus.replay;

import io.unibus.replay.BranchOp.Cause;
import io.unibus.replay.BranchOp.Cue;
import io.unibus.replay.BranchOp.Fate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes a handler with branches from a seed. One uninterrupted run of it would end, and it is replayed at least once before its last step. */
final class BranchGenerator {
    private static final int MAX_DEPTH = 3;
    private static final int DAY_MILLIS = 86_400_000;

    /** A time within which an idle run parks. */
    static final int PARKING_MILLIS = 5_500;

    /** A native time-out that is twenty times as long as the work inside it. */
    static final int AMPLE_MILLIS = 6_000;

    private static final int SHORT_WORK_MILLIS = AMPLE_MILLIS / 20;

    /** A place in a handler, with the patterns that may not stand there. */
    private record Place(int depth, Set<Pattern> banned) {
        Place inner(Pattern... more) {
            Set<Pattern> all = EnumSet.noneOf(Pattern.class);
            all.addAll(banned);
            all.addAll(List.of(more));
            return new Place(depth + 1, all);
        }

        boolean admits(Pattern pattern) {
            return !banned.contains(pattern) && (pattern.nests() ? depth < MAX_DEPTH : depth > 0);
        }

        boolean isInRace() {
            return banned.contains(Pattern.PAUSE);
        }

        boolean isInStep() {
            return banned.contains(Pattern.OUTER_STEP);
        }
    }

    private final Family family;
    private final Language language;
    private final SplittableRandom random;
    private final boolean losesAttempts;

    /** The number of waits that may still last until the job parks. Each takes seconds. */
    private int longWaits;

    private int lastId;

    BranchGenerator(Family family, Language language, long seed) {
        this.family = family;
        this.language = language;
        this.random = new SplittableRandom(seed);
        this.losesAttempts = oneIn(2);
        this.longWaits = random.nextInt(3);
    }

    BranchOp handler() {
        BranchOp body = any(new Place(0, Set.of()));
        BranchOp replay =
                family.awaitsUpgrade() || isLong() ? signal(Cue.PARKING) : new BranchOp.Hazard(id(), Fate.THROW);
        boolean crashes = family.catchesErrors() && oneIn(3);
        return sequence(crashes ? new BranchOp.Crash(id(), millis(), body) : body, replay, step(0));
    }

    /** Returns whether a native timer that can fire stands in a branch. */
    static boolean hasTimerInBranch(BranchOp handler) {
        return Stream.<BranchOp>concat(handler.find(BranchOp.All.class), handler.find(BranchOp.First.class))
                .flatMap(branches -> branches.find(BranchOp.Timeout.class))
                .anyMatch(timeout -> timeout.millis() < DAY_MILLIS);
    }

    /** Returns false if branches reach a limiter in a random order. The guide says to acquire such a one inside the step. */
    static boolean followsGuide(BranchOp handler) {
        return handler.find(BranchOp.Read.class).findAny().isEmpty();
    }

    private BranchOp any(Place place) {
        return switch (pick(family.patterns().stream().filter(place::admits).toList())) {
            case STEP -> step();
            case FAILING_STEP -> failingStep(Fate.THROW, false);
            case OPTIONAL_STEP -> new BranchOp.Catch("planned", failingStep(Fate.THROW_ALWAYS, false));
            case KEPT_FAILURE -> act(new BranchOp.Catch("planned", failingStep(Fate.THROW, true)));
            case CAUGHT_ERROR -> act(new BranchOp.CatchClass(failingStep(Fate.DECLINE, false)));
            case TRIED_STEP -> triedStep();
            case CAUGHT_RETRY_AFTER -> caughtRetryAfter();
            case STEP_TIMEOUT -> stepTimeout();
            case PAUSE -> new BranchOp.Pause(millis());
            case SLEEP -> sleep();
            case JOIN -> join();
            case SIGNAL -> signal(cue());
            case QUESTION -> ask(cue());
            case DEADLINE -> deadline(place);
            case REMINDER -> reminder();
            case OPEN_TOGETHER -> openTogether();
            case WITHDRAWAL -> withdrawal();
            case STEPS_BESIDE_WAIT -> stepsBesideWait();
            case CLEAR_RACE -> act(new BranchOp.First(id(), oneIn(2), mixed(List.of(step(0)), step(600))));
            case SHORT_TIMER -> shortTimer();
            case AMPLE_TIMER -> act(new BranchOp.Timeout(DAY_MILLIS, true, step()));
            case TIMED_STEP -> act(timed(shortStep(fate())));
            case SEQUENCE -> new BranchOp.Sequence(some(2, 3, () -> any(place.inner())));
            case ALL -> all(some(2, 3, () -> any(place.inner())));
            case FIRST -> race(place);
            case LOCK -> lock(place);
            case OUTER_STEP -> new BranchOp.Outer(id(), any(inStep(place)));
            case LOCKED_TOOLS -> all(some(2, 2, () -> new BranchOp.Outer(id(), lock(inStep(place)))));
            case LIMITED_BATCH -> limitedBatch();
            case APPROVAL -> approval(place);
            case ANY_TIMER -> act(new BranchOp.Timeout(random.nextInt(100, 1_500), true, any(place.inner())));
        };
    }

    /** Returns the place inside a step. A thread of Java does not know which step it is inside, so the handler starts none there. */
    private Place inStep(Place place) {
        return language == Language.JAVA
                ? place.inner(
                        Pattern.OUTER_STEP,
                        Pattern.LOCKED_TOOLS,
                        Pattern.ALL,
                        Pattern.APPROVAL,
                        Pattern.REMINDER,
                        Pattern.OPEN_TOGETHER,
                        Pattern.WITHDRAWAL,
                        Pattern.STEPS_BESIDE_WAIT,
                        Pattern.LIMITED_BATCH,
                        Pattern.AMPLE_TIMER,
                        Pattern.TIMED_STEP,
                        Pattern.SHORT_TIMER,
                        Pattern.ANY_TIMER)
                : place.inner(Pattern.OUTER_STEP, Pattern.LOCKED_TOOLS);
    }

    /** Makes a block with a lock. Code inside steps has a lock of its own, since a replay skips that code. */
    private BranchOp lock(Place place) {
        return new BranchOp.Lock(place.isInStep() ? 1 : 0, any(place.inner(Pattern.LOCK, Pattern.LOCKED_TOOLS)));
    }

    /** Makes a batch whose branches all have the same code, as those of a loop do. */
    private BranchOp limitedBatch() {
        int semaphore = id();
        int permits = random.nextInt(2, 4);
        boolean retries = !oneIn(3);
        int backoff = oneIn(3) ? 0 : millis();
        boolean keepsPermit = oneIn(4);
        boolean isTimed = oneIn(2);
        boolean fallsBack = family.catchesErrors() && !isTimed && !retries;
        Optional<Supplier<BranchOp>> prelude = pick(List.of(
                Optional.empty(),
                Optional.of(BranchOp.Read::new),
                Optional.of(() -> new BranchOp.Pause(random.nextInt(1, 30)))));
        return all(some(permits + 1, 8, () -> {
            Fate failure = fallsBack ? Fate.DECLINE : Fate.THROW;
            BranchOp step = shortStep((retries || fallsBack) && oneIn(3) ? failure : oneIn(4) ? fate() : Fate.OK);
            BranchOp call = isTimed ? timed(step) : step;
            BranchOp limited = new BranchOp.Limit(
                    semaphore, permits, retries && keepsPermit ? new BranchOp.Retry(backoff, call) : call);
            BranchOp tried = retries && !keepsPermit ? new BranchOp.Retry(backoff, limited) : limited;
            BranchOp caught = fallsBack ? new BranchOp.CatchClass(tried) : tried;
            BranchOp item = isTimed || fallsBack ? new BranchOp.Act(id(), 0, Fate.OK, caught) : caught;
            return prelude.map(first -> sequence(first.get(), item)).orElse(item);
        }));
    }

    private BranchOp shortStep(Fate fate) {
        return step(random.nextInt(1, SHORT_WORK_MILLIS), fate, false);
    }

    private static BranchOp timed(BranchOp step) {
        return new BranchOp.Timeout(AMPLE_MILLIS, true, step);
    }

    /** Makes a race that no pause and no lock decides. One of its branches may never end. */
    private BranchOp race(Place place) {
        Place inner = place.inner(Pattern.PAUSE, Pattern.LOCK, Pattern.LOCKED_TOOLS, Pattern.LIMITED_BATCH);
        List<BranchOp> racers = mixed(some(1, 2, () -> any(inner)), oneIn(3) ? endlessWait() : any(inner));
        int pause = !place.banned().contains(Pattern.PAUSE) && oneIn(4) ? millis() : 0;
        return new BranchOp.Act(id(), pause, fate(), new BranchOp.First(id(), !oneIn(4), racers));
    }

    private BranchOp endlessWait() {
        return switch (random.nextInt(4)) {
            case 0 -> new BranchOp.Sleep(id(), DAY_MILLIS);
            case 1 -> new BranchOp.Join(id(), DAY_MILLIS);
            case 2 -> signal(Cue.NEVER);
            default -> ask(Cue.NEVER);
        };
    }

    /** Makes a step with tries. A pause in which the job parks comes only once. */
    private BranchOp triedStep() {
        boolean parks = isLong();
        int attempts = parks ? 2 : random.nextInt(2, 5);
        int backoff = parks ? PARKING_MILLIS : 1 + millis() / 4;
        int failures = random.nextInt(1, attempts + 1);
        BranchOp step = new BranchOp.Tried(id(), millis(), attempts, backoff, failures);
        return failures < attempts ? step : act(new BranchOp.CatchClass(step));
    }

    private BranchOp caughtRetryAfter() {
        BranchOp.Step busy = failingStep(Fate.BUSY, true);
        BranchOp fallback = act(new BranchOp.Catch("busy-250", busy));
        return oneIn(2)
                ? fallback
                : sequence(fallback, new BranchOp.Step(id(), busy.name(), 0, Fate.OK, true, Optional.empty()));
    }

    private BranchOp stepTimeout() {
        int id = id();
        return act(new BranchOp.Catch(
                "step-timeout",
                new BranchOp.Step(id, "n" + id, random.nextInt(400), fate(), oneIn(2), Optional.of(200))));
    }

    private BranchOp shortTimer() {
        int limit = random.nextInt(100, 400);
        BranchOp slow = step(limit + millis() + 20, Fate.OK, oneIn(2));
        return act(new BranchOp.Timeout(
                limit, !oneIn(4), new BranchOp.Sequence(mixed(some(0, 1, () -> step(0, Fate.OK, false)), slow))));
    }

    /** Makes a wait with a time-out. That of a question counts from the end of the earlier ones, of which one in a race may never end. */
    private BranchOp deadline(Place place) {
        Cue cue = oneIn(3) ? Cue.NEVER : new Cue(Cause.TIME, millis());
        Optional<Integer> limit = Optional.of(waitMillis());
        boolean isSignal = oneIn(2) || (place.isInRace() && cue.equals(Cue.NEVER));
        return act(isSignal ? new BranchOp.Signal(id(), cue, limit) : new BranchOp.Ask(id(), cue, limit));
    }

    private BranchOp approval(Place place) {
        BranchOp before = any(place.inner(Pattern.APPROVAL));
        BranchOp.Step mail = step();
        return all(mixed(List.of(sequence(before, mail)), signal(new Cue(Cause.WORK, mail.id()))));
    }

    private BranchOp reminder() {
        BranchOp.Step mail = step();
        return all(mixed(List.of(sequence(sleep(), mail)), ask(new Cue(Cause.WORK, mail.id()))));
    }

    private BranchOp openTogether() {
        int one = id();
        BranchOp.Ask other = ask(new Cue(Cause.LISTING, one));
        return all(List.of(new BranchOp.Ask(one, new Cue(Cause.LISTING, other.id()), Optional.empty()), other));
    }

    private BranchOp withdrawal() {
        BranchOp.Ask ask = ask(Cue.NEVER);
        BranchOp listed = signal(new Cue(Cause.LISTING, ask.id()));
        BranchOp closed = signal(new Cue(Cause.CLOSING, ask.id()));
        BranchOp withdraw = new BranchOp.Withdraw(id(), ask.id());
        if (oneIn(2)) {
            return all(List.of(act(new BranchOp.Catch("question-withdrawn", ask)), sequence(listed, withdraw, closed)));
        }
        BranchOp race = act(new BranchOp.First(id(), true, List.of(ask, listed)));
        return language == Language.PYTHON ? sequence(race, closed) : sequence(race, withdraw, closed);
    }

    private BranchOp stepsBesideWait() {
        List<BranchOp> waits = switch (random.nextInt(family.patterns().contains(Pattern.QUESTION) ? 4 : 3)) {
            case 0 -> List.of(sleep());
            case 1 -> List.of(join());
            case 2 -> List.of(signal(cue()));
            default -> some(1, 3, () -> ask(cue()));
        };
        return all(mixed(waits, new BranchOp.Sequence(some(1, 2, this::step))));
    }

    private BranchOp act(BranchOp decision) {
        return new BranchOp.Act(id(), 0, fate(), decision);
    }

    private BranchOp all(List<BranchOp> parts) {
        return new BranchOp.All(oneIn(3), parts);
    }

    private static BranchOp sequence(BranchOp... parts) {
        return new BranchOp.Sequence(List.of(parts));
    }

    private BranchOp.Step step() {
        return step(millis());
    }

    private BranchOp.Step step(int millis) {
        return step(millis, fate(), false);
    }

    private BranchOp.Step step(int millis, Fate fate, boolean keepsFailure) {
        int id = id();
        return new BranchOp.Step(id, "n" + id, millis, fate, keepsFailure, Optional.empty());
    }

    private BranchOp.Step failingStep(Fate fate, boolean keepsFailure) {
        return step(millis(), fate, keepsFailure);
    }

    private BranchOp sleep() {
        return new BranchOp.Sleep(id(), waitMillis());
    }

    private BranchOp join() {
        return new BranchOp.Join(id(), waitMillis());
    }

    private BranchOp signal(Cue cue) {
        return new BranchOp.Signal(id(), cue, Optional.empty());
    }

    private BranchOp.Ask ask(Cue cue) {
        return new BranchOp.Ask(id(), cue, Optional.empty());
    }

    private Cue cue() {
        return isLong() ? Cue.PARKING : new Cue(Cause.TIME, millis());
    }

    private int waitMillis() {
        return millis() + (isLong() ? PARKING_MILLIS : 0);
    }

    private boolean isLong() {
        return oneIn(2) && longWaits-- > 0;
    }

    private int millis() {
        return 1 + random.nextInt(pick(List.of(5, 100, 600)));
    }

    private Fate fate() {
        return losesAttempts && oneIn(5) ? Fate.LOSE : Fate.OK;
    }

    private int id() {
        return ++lastId;
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private List<BranchOp> some(int least, int most, Supplier<BranchOp> maker) {
        return Stream.generate(maker).limit(random.nextInt(least, most + 1)).toList();
    }

    /** Returns a list with one more operation at any index. */
    private List<BranchOp> mixed(List<BranchOp> others, BranchOp added) {
        List<BranchOp> all = new ArrayList<>(others);
        all.add(random.nextInt(all.size() + 1), added);
        return all;
    }
}
