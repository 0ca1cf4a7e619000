package io.unibus.replay;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * One operation of a handler whose course depends on timing. Each has a word as its outcome. A use is named {@code n} and its id, and its
 * value is {@code v} and its id. A wait without a value gives {@code none}.
 *
 * <p>A new operation needs a record here, a pattern in {@link BranchGenerator}, and a case in each {@link BranchWorker}.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "op")
sealed interface BranchOp {
    /** The ways in which the first try of some work ends. */
    enum Fate {
        OK,
        /** It throws the error {@code planned}. */
        THROW,
        /** It throws that error, and so does each later try. */
        THROW_ALWAYS,
        /** It throws an error of the handler's own class {@code Declined}, which holds the id of the work. */
        DECLINE,
        /** It throws the error {@code busy}, which asks for a retry after 250 ms. */
        BUSY,
        /** Its attempt is lost. */
        LOSE
    }

    /** The causes of a signal or an answer. */
    enum Cause {
        /** The wait began so many milliseconds ago. */
        TIME,
        PARKING,
        /** The step with this id has worked. */
        WORK,
        /** The question with this id was listed. */
        LISTING,
        /** The question with this id is no longer listed. */
        CLOSING,
        NEVER
    }

    /** The moment at which a signal or an answer is sent. */
    record Cue(Cause cause, int argument) {
        static final Cue PARKING = new Cue(Cause.PARKING, 0);
        static final Cue NEVER = new Cue(Cause.NEVER, 0);
    }

    /** An operation whose beginning and outcome a worker reports. */
    sealed interface Reported extends BranchOp {
        int id();
    }

    /** An operation that asks the judge how its work ends. */
    sealed interface Work extends Reported {
        Fate fate();
    }

    /** A wait for something that the driver sends. */
    sealed interface Cued extends Reported {
        Cue cue();

        Optional<Integer> limit();
    }

    /** An operation around another. */
    sealed interface Wrapper extends BranchOp {
        BranchOp body();

        @Override
        default List<BranchOp> parts() {
            return List.of(body());
        }
    }

    /** A step whose first try takes {@code millis}. Later tries are quick, so that they would decide a race differently. */
    record Step(int id, String name, int millis, Fate fate, boolean keepsFailure, Optional<Integer> limit)
            implements Work {}

    /** A step with tries of its own, whose work is declined so many times. */
    record Tried(int id, int millis, int attempts, int backoff, int failures) implements Work {
        @Override
        public Fate fate() {
            return Fate.DECLINE;
        }
    }

    /** A block during which the attempt is lost, once, if a run stays in it for so long. */
    record Crash(int id, int millis, BranchOp body) implements Work, Wrapper {
        @Override
        public Fate fate() {
            return Fate.LOSE;
        }
    }

    /** A decision: after its body and a pause, it runs a step that is named after the body's outcome. */
    record Act(int id, int pause, Fate fate, BranchOp body) implements Work, Wrapper {}

    /** Code outside of steps, which can end an attempt. */
    record Hazard(int id, Fate fate) implements Work {}

    /** A step whose only work is its body. */
    record Outer(int id, BranchOp body) implements Reported, Wrapper {}

    record Sleep(int id, int millis) implements Reported {}

    /** The spawn and the join of a child that is delayed by {@code millis}. */
    record Join(int id, int millis) implements Reported {}

    record Signal(int id, Cue cue, Optional<Integer> limit) implements Cued {}

    record Ask(int id, Cue cue, Optional<Integer> limit) implements Cued {}

    record Withdraw(int id, int question) implements Reported {}

    /** A native sleep outside of steps. */
    record Pause(int millis) implements BranchOp {}

    /** The reading of a small file outside of steps, after which branches go on in any order. */
    record Read() implements BranchOp {}

    /** A block that is tried again after the error {@code planned} and a pause. */
    record Retry(int pause, BranchOp body) implements Wrapper {}

    /** A block that holds a permit of the run's semaphore with this number. */
    record Limit(int semaphore, int permits, BranchOp body) implements Wrapper {}

    /** A block that turns one error into its outcome. */
    record Catch(String error, BranchOp body) implements Wrapper {}

    /** A block that catches the class {@code Declined}, and then gives {@code declined} and the id in that error. */
    record CatchClass(BranchOp body) implements Wrapper {}

    /** A block that holds one of the run's two locks. */
    record Lock(int lock, BranchOp body) implements Wrapper {}

    /** A native time-out, which gives {@code timely} or {@code late}. TypeScript never cancels its body. */
    record Timeout(int millis, boolean cancels, BranchOp body) implements Wrapper {}

    record Sequence(List<BranchOp> parts) implements BranchOp {}

    /** Branches that must all end. In Python, those that a failure cancels are a {@code TaskGroup}. */
    record All(boolean cancels, List<BranchOp> parts) implements BranchOp {}

    /** A race, which gives the index of its winner. Java always cancels the losers, and TypeScript never does. */
    record First(int id, boolean cancels, List<BranchOp> parts) implements BranchOp {}

    default List<BranchOp> parts() {
        return List.of();
    }

    /** Returns the operations of a kind, from this one down. */
    default <T extends BranchOp> Stream<T> find(Class<T> kind) {
        return Stream.concat(
                Stream.of(this).filter(kind::isInstance).map(kind::cast),
                parts().stream().flatMap(part -> part.find(kind)));
    }

    /** Returns it as indented text, without the fields that have their defaults. */
    default String print() {
        String line = JsonMapper.shared().valueToTree(this).properties().stream()
                .filter(field -> !List.of("op", "body", "parts").contains(field.getKey()))
                .map(field ->
                        " " + field.getKey() + "=" + field.getValue().toString().replace("\"", ""))
                .filter(field -> !field.matches(".*=(null|false|0|OK)"))
                .collect(Collectors.joining("", getClass().getSimpleName(), "\n"));
        return parts().stream()
                .map(BranchOp::print)
                .collect(Collectors.joining("", line, ""))
                .indent(2);
    }
}
