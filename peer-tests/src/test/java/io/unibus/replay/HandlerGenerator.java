package io.unibus.replay;

import static io.unibus.replay.Op.Fate.FAIL;
import static io.unibus.replay.Op.Fate.INVALID;
import static io.unibus.replay.Op.Fate.LARGE;
import static io.unibus.replay.Op.Fate.LOSE;
import static io.unibus.replay.Op.Fate.OK;
import static io.unibus.replay.Op.Fate.THROW;

import io.unibus.replay.Op.Course;
import io.unibus.replay.Op.Fate;
import io.unibus.replay.Op.Sending;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Makes a small handler from a seed, together with all that will go wrong for it. Each handler obeys the guides, apart from the mistakes
 * for which its job must fail. Each use of {@code isForFake} is a difference that {@code testing.md} lists.
 */
final class HandlerGenerator {
    private static final int MAX_DEPTH = 2;
    private static final int DAY_MILLIS = 86_400_000;

    private final SplittableRandom random;
    private final boolean isForFake;
    private final boolean parks;
    private final boolean emits;
    private final boolean asks;
    private final boolean hasRarePatterns;
    private int lastId;

    private HandlerGenerator(long seed, boolean isForFake, boolean parks) {
        this.random = new SplittableRandom(seed);
        this.isForFake = isForFake;
        this.parks = parks;
        this.emits = oneIn(3);
        this.asks = seed % 3 == 0;
        this.hasRarePatterns = seed % 4 != 0;
    }

    /** Makes a handler for a queue. If its job parks, deadlines that a signal races leave time for that. */
    static List<Op> forQueue(long seed, boolean parks) {
        return new HandlerGenerator(seed, false, parks).handler();
    }

    static List<Op> forFake(long seed) {
        return new HandlerGenerator(seed, true, false).handler();
    }

    private List<Op> handler() {
        List<Op> handler = new ArrayList<>();
        some(1, 3, () -> pattern(0)).forEach(handler::addAll);
        handler.add(oneIn(8) ? mistake() : hazard(pick(List.of(OK, THROW, LOSE, FAIL, FAIL))));
        return handler;
    }

    private List<Op> pattern(int depth) {
        if (asks && depth < MAX_DEPTH && oneIn(2)) {
            return depth == 0 && oneIn(2) ? List.of(new Op.All(some(2, 3, this::tool))) : question(depth);
        }
        if (hasRarePatterns && depth < MAX_DEPTH && oneIn(5)) {
            return rarePattern(depth);
        }
        // A thread of Java does not know which step it is inside, so branches begin only at the top.
        return switch (depth == MAX_DEPTH ? 0 : random.nextInt(depth == 0 ? 14 : 12)) {
            case 0 -> List.of(step());
            case 1 -> List.of(step(name(), false, fates(), pattern(depth + 1)));
            case 2 -> List.of(step(), oneIn(2) ? sleep(name()) : hazard(OK, pick(List.of(THROW, LOSE, FAIL))));
            case 3 -> List.of(caughtError());
            case 4 -> loop();
            case 5 -> List.of(undo());
            case 6, 7, 8 -> children(depth);
            case 9, 10, 11 -> signal(depth);
            default -> sideBySide();
        };
    }

    /** Makes a step with tries, a saga, an unjoined child, or a faulty deployment, which takes many seconds. */
    private List<Op> rarePattern(int depth) {
        return switch (random.nextInt(isForFake ? 3 : parks && depth == 0 ? 5 : 4)) {
            case 0 -> List.of(triedStep());
            case 1 -> List.of(new Op.Try(List.of(triedStep()), List.of(step()), false));
            case 2 ->
                List.of(new Op.Try(
                        List.of(oneIn(2) ? triedStep() : step(name(), false, errors(), List.of())),
                        List.of(step()),
                        true));
            case 3 -> List.of(spawn(name(), some(1, 2, () -> new Op.Child(id(), "child", 0, some(0, 2, () -> THROW)))));
            default -> {
                Op.Hazard replay = new Op.Hazard(id(), List.of(THROW));
                yield List.of(new Op.Added(quietStep(), replay.id()), quietStep(), replay);
            }
        };
    }

    private Op triedStep() {
        List<Fate> fates = some(1, 4, () -> pick(List.of(THROW, THROW, THROW, THROW, FAIL, LOSE)));
        return new Op.Step(
                id(), name(), false, random.nextInt(2, 4), emits, fates, List.copyOf(some(0, 1, this::quietStep)));
    }

    private Op.Step quietStep() {
        return new Op.Step(id(), name(), false, 1, false, List.of(), List.of());
    }

    private List<Fate> errors() {
        return some(1, 2, () -> pick(List.of(THROW, THROW, FAIL, LOSE)));
    }

    private Op caughtError() {
        if (oneIn(6)) {
            Op refused = step(name(), oneIn(3), List.of(oneIn(2) ? LARGE : INVALID), List.of());
            return new Op.Try(List.of(refused), List.of(step()), false);
        }
        boolean keeps = oneIn(2);
        // A kept error of an inner step would be no work of the outer one.
        List<Op> inner = some(0, 1, () -> step(name(), false, keeps ? List.of() : fates(), List.of()));
        Op failing = step(name(), keeps, errors(), inner);
        return new Op.Try(List.of(failing), List.of(!keeps && oneIn(2) ? failing : step()), false);
    }

    /** Unrolls a loop, whose turns use the same names for different work. */
    private List<Op> loop() {
        String name = name();
        Supplier<Op> item = () -> step(name, false, fates(), List.of());
        Supplier<List<Op>> turn = () -> switch (random.nextInt(5)) {
            case 0 -> List.of(item.get(), sleep(name + "-nap"));
            case 1 -> List.of(step(name + "-outer", false, fates(), some(1, 2, item)));
            case 2 -> List.of(new Op.Try(List.of(step(name, true, List.of(THROW), List.of())), List.of(), false));
            case 3 -> spawnAndJoin(name + "-child");
            default -> List.of(item.get());
        };
        return some(2, 3, turn).stream().flatMap(List::stream).toList();
    }

    private Op undo() {
        List<Op> body = oneIn(2) ? spawnAndJoin(name()) : List.of(pause());
        return new Op.Try(body, List.of(step()), oneIn(2));
    }

    private List<Op> spawnAndJoin(String name) {
        Op.Spawn spawn = spawn(name, some(1, 2, () -> child("child")));
        return List.of(spawn, join(spawn, Optional.empty(), true));
    }

    private List<Op> children(int depth) {
        boolean isTimed = oneIn(3);
        boolean leavesOpen = isTimed && oneIn(2);
        Op.Spawn spawn = !isTimed && oneIn(2)
                ? changingSpawn()
                : spawn(name(), some(1, 3, () -> child(leavesOpen && oneIn(2) ? "nobody" : "child")));
        List<Op> block = new ArrayList<>(List.of(spawn));
        block.addAll(some(0, 1, this::step));
        Op.Join join = join(spawn, isTimed ? timeOut() : Optional.empty(), false);
        block.add(join);
        if (oneIn(2)) {
            block.add(choice(join, "v" + pick(spawn.children()).id() + ".", depth));
        } else {
            String name = name();
            for (Op.Child child : spawn.children()) {
                block.add(new Op.If(
                        join.id(), "v" + child.id() + ".", List.of(step(name, false, fates(), List.of())), List.of()));
            }
        }
        if (isTimed && !leavesOpen && oneIn(2)) {
            block.add(join(spawn, Optional.empty(), false));
        }
        return block;
    }

    private Op.Spawn changingSpawn() {
        List<Op.Child> children = some(2, 3, () -> child("child"));
        List<Op.Child> later = new ArrayList<>(children);
        Op.Child first = children.get(0);
        switch (random.nextInt(isForFake ? 4 : 5)) {
            case 0 -> later.add(child("child"));
            case 1 -> later.set(0, new Op.Child(first.id(), first.service(), 1, first.fates()));
            case 2 -> later.add(0, child("child"));
            case 3 -> Collections.swap(later, 0, 1);
            default -> later.set(0, new Op.Child(first.id(), "twin", 0, first.fates()));
        }
        return new Op.Spawn(
                id(), name(), isForFake || oneIn(2) ? Op.Naming.BY_KEY : Op.Naming.BY_INDEX, children, later);
    }

    private List<Op> signal(int depth) {
        Sending sending = pick(isForFake ? List.of(Sending.BEFORE_START, Sending.NEVER) : List.of(Sending.values()));
        boolean comes = sending == Sending.BEFORE_START || sending == Sending.WHEN_AWAITED;
        boolean isRaced = sending == Sending.WHEN_AWAITED || sending == Sending.AFTER_DEADLINE;
        int idle = parks && isRaced ? BranchGenerator.PARKING_MILLIS : 0;
        Op.Wait wait = new Op.Wait(
                id(), name(), comes && oneIn(2) ? Optional.empty() : timeOut().map(millis -> idle + millis), sending);
        return List.of(wait, choice(wait, "yes", depth));
    }

    private List<Op> question(int depth) {
        Course late = isForFake ? Course.IGNORED : Course.ANSWERED_AFTER_RETRY;
        Op.Ask ask = ask(
                Course.ANSWERED, Course.CHANGED_WHILE_OPEN, Course.CHANGED_AFTER_ANSWER, Course.IGNORED, late, late);
        return List.of(ask, choice(ask, "Yes", depth));
    }

    /** Makes a branch that asks before it acts. A step before its question lets a replay reach the questions in another order. */
    private List<Op> tool() {
        List<Op> block = new ArrayList<>(some(0, 1, this::step));
        Op.Ask ask = ask(Course.ANSWERED, Course.ANSWERED, Course.CHANGED_AFTER_ANSWER, Course.IGNORED);
        block.add(ask);
        block.add(new Op.If(ask.id(), "Yes", List.of(step()), some(0, 1, this::step)));
        return oneIn(2) ? block : List.of(step(name(), false, fates(), block));
    }

    private Op.Ask ask(Course... courses) {
        Course course = pick(List.of(courses));
        Optional<Integer> ample = oneIn(2) ? Optional.of(DAY_MILLIS) : Optional.empty();
        return new Op.Ask(id(), name(), course.timesOut() ? timeOut() : ample, course);
    }

    /** Makes a choice that meets a bad outcome with a fallback, or by failing the job. */
    private Op choice(Op.Call call, String good, int depth) {
        return new Op.If(call.id(), good, pattern(depth + 1), oneIn(2) ? pattern(depth + 1) : List.of(hazard(FAIL)));
    }

    private List<Op> sideBySide() {
        List<List<Op>> branches = new ArrayList<>(some(1, 2, () -> some(1, 2, this::step)));
        List<Op> child = oneIn(3) ? spawnAndJoin(name()) : List.of();
        child.stream().limit(1).forEach(spawn -> branches.add(random.nextInt(branches.size() + 1), List.of(spawn)));
        Op other = switch (random.nextInt(6)) {
            case 0 -> step();
            case 1 -> step(name(), false, fates(), List.of(sleep(name())));
            case 2 -> new Op.All(some(2, 2, () -> List.of(pause())));
            default -> pause();
        };
        branches.add(random.nextInt(branches.size() + 1), List.of(other));
        return Stream.concat(Stream.of(new Op.All(branches)), child.stream().skip(1))
                .toList();
    }

    /** Makes something for which the job must fail, even if the handler catches the error. */
    private Op mistake() {
        if (asks && oneIn(2)) {
            return new Op.Try(List.of(ask(Course.EVER_CHANGING)), List.of(), oneIn(2));
        }
        return isForFake ? hazard(FAIL) : new Op.Misuse(id());
    }

    private Op pause() {
        return oneIn(3)
                ? sleep(name())
                : new Op.Wait(id(), name(), Optional.empty(), isForFake ? Sending.BEFORE_START : Sending.WHEN_AWAITED);
    }

    private Op step() {
        return step(name(), false, fates(), List.of());
    }

    private Op step(String name, boolean keepsFailure, List<Fate> fates, List<Op> body) {
        return new Op.Step(id(), name, keepsFailure, 1, emits, fates, body);
    }

    private Op sleep(String name) {
        return new Op.Sleep(id(), name, pick(List.of(1, 100, 200)));
    }

    private Op hazard(Fate... fates) {
        return new Op.Hazard(id(), List.of(fates));
    }

    private Op.Spawn spawn(String name, List<Op.Child> children) {
        Op.Naming naming =
                children.size() == 1 ? Op.Naming.SINGLE : pick(List.of(Op.Naming.BY_INDEX, Op.Naming.BY_KEY));
        return new Op.Spawn(id(), name, naming, children, children);
    }

    private Op.Join join(Op.Spawn spawn, Optional<Integer> millis, boolean raises) {
        return new Op.Join(id(), spawn.id(), millis, raises);
    }

    private Op.Child child(String service) {
        List<Fate> possible = isForFake ? List.of(FAIL) : List.of(FAIL, FAIL, FAIL, THROW, LOSE);
        return new Op.Child(id(), service, 0, oneIn(2) ? List.of() : some(1, 2, () -> pick(possible)));
    }

    private List<Fate> fates() {
        return oneIn(4) ? List.of(pick(List.of(THROW, FAIL, LOSE))) : List.of();
    }

    private Optional<Integer> timeOut() {
        return Optional.of(pick(List.of(0, 100, 400)));
    }

    private int id() {
        return ++lastId;
    }

    private String name() {
        return "n" + id();
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private <T> List<T> some(int least, int most, Supplier<T> maker) {
        return Stream.generate(maker).limit(random.nextInt(least, most + 1)).toList();
    }
}
