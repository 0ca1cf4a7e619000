package io.unibus.replay;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One operation of a generated handler. An id says which work is meant, and a name says only what the handler calls it.
 *
 * <p>A new operation needs a record here, a pattern in {@link HandlerGenerator}, a rule in {@link ReplayModel}, and a case in each
 * {@link Interpreter}.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "op")
sealed interface Op {
    /** The ways in which one try of some work ends. The tries beyond a list of fates succeed. */
    enum Fate {
        OK,
        /** It throws an error that leads to another attempt. */
        THROW,
        /** It throws a permanent error, so that the job needs a retry by hand. */
        FAIL,
        /** Its attempt is lost. */
        LOSE,
        /** It returns something that is no value. */
        INVALID,
        /** It returns more than a step holds. */
        LARGE
    }

    /** The moments at which the signal of a wait is sent. */
    enum Sending {
        BEFORE_START,
        /** It is sent while the job waits. If the job has parked with a deadline, the worker looks only after that. */
        WHEN_AWAITED,
        /** It is sent after the deadline, but before the worker looks. */
        AFTER_DEADLINE,
        BEFORE_RETRY,
        /** It is sent before the start, by a member who is then removed. */
        BY_FORMER_MEMBER,
        NEVER
    }

    /** The things that happen to a question. No answer races a deadline: a question that gets one has a day, or no time-out. */
    enum Course {
        ANSWERED,
        CHANGED_WHILE_OPEN,
        CHANGED_AFTER_ANSWER,
        IGNORED,
        /** It times out, and changes at the next retry. */
        ANSWERED_AFTER_RETRY,
        EVER_CHANGING;

        boolean timesOut() {
            return this == IGNORED || this == ANSWERED_AFTER_RETRY;
        }

        boolean isAskedTwice() {
            return this == CHANGED_WHILE_OPEN || this == CHANGED_AFTER_ANSWER;
        }
    }

    /** The ways to spawn. */
    enum Naming {
        SINGLE,
        BY_INDEX,
        BY_KEY
    }

    /** A request. Its key is its id, and its content is the seed, the id and the stamp. Nobody works on the service {@code nobody}. */
    record Child(int id, String service, int stamp, List<Fate> fates) {
        @Override
        public String toString() {
            return "#" + id + " " + service + (stamp == 0 ? "" : " with a new stamp") + note(fates);
        }
    }

    /** An operation whose beginning and outcome an interpreter reports. */
    sealed interface Call extends Op {
        int id();
    }

    /** A step that emits {@code <ID}, runs its body, does its work, and emits {@code ID>}. Its tries are 1 ms apart at first. */
    record Step(int id, String name, boolean keepsFailure, int attempts, boolean emits, List<Fate> fates, List<Op> body)
            implements Call {
        @Override
        public String line() {
            return "step " + name + (keepsFailure ? ", keeping its failure" : "") + (emits ? ", emitting" : "")
                    + (attempts > 1 ? ", with " + attempts + " tries" : "")
                    + note(fates);
        }

        @Override
        public List<List<Op>> blocks() {
            return List.of(body);
        }
    }

    /** Code outside of steps, which meets its next fate in each run. */
    record Hazard(int id, List<Fate> fates) implements Call {
        @Override
        public String line() {
            return "plain code" + note(fates);
        }
    }

    record Sleep(int id, String name, int millis) implements Call {
        @Override
        public String line() {
            return "sleep " + name + " for " + millis + " ms";
        }
    }

    /** A spawn. Once it has returned, a deployment gives it the {@code later} list. */
    record Spawn(int id, String name, Naming naming, List<Child> children, List<Child> later) implements Call {
        @Override
        public String line() {
            return "spawn " + name + " " + naming + " " + children + (later.equals(children) ? "" : ", later " + later);
        }
    }

    /** A join, whose outcome is a list such as {@code [v7.1,!deadline]}. */
    record Join(int id, int spawn, Optional<Integer> millis, boolean raises) implements Call {
        @Override
        public String line() {
            return "join #" + spawn + within(millis) + (raises ? ", raising" : "");
        }
    }

    /** A wait for a signal, whose outcome is {@code yes} or {@code none}. */
    record Wait(int id, String name, Optional<Integer> millis, Sending sending) implements Call {
        @Override
        public String line() {
            return "wait for " + name + within(millis) + ", sent " + sending;
        }
    }

    /**
     * A question with the choice {@code Yes}. Its text is {@code v} and the number of its changes, and only {@code v0} has the time-out.
     * A person comments with the text that was shown, so the outcome is {@code none} or one such as {@code Yes-v0}.
     */
    record Ask(int id, String name, Optional<Integer> millis, Course course) implements Call {
        @Override
        public String line() {
            return "ask " + name + within(millis) + ", " + course;
        }
    }

    /** A call with a wrong argument. */
    record Misuse(int id) implements Call {
        @Override
        public String line() {
            return "report a progress of 300 bytes";
        }
    }

    /** A block that catches all that ordinary code of its language would catch. */
    record Try(List<Op> body, List<Op> recovery, boolean rethrows) implements Op {
        @Override
        public String line() {
            return "try";
        }

        @Override
        public String divider() {
            return rethrows ? "catch and rethrow" : "catch";
        }

        @Override
        public List<List<Op>> blocks() {
            return List.of(body, recovery);
        }
    }

    /** A step that a faulty deployment adds. It is there in two replays, once the code with the id {@code after} has run. */
    record Added(Step step, int after) implements Op {
        @Override
        public String line() {
            return "added after #" + after + " has run";
        }

        @Override
        public List<List<Op>> blocks() {
            return List.of(List.of(step));
        }
    }

    /** A choice by the outcome of an earlier call. */
    record If(int call, String contains, List<Op> body, List<Op> otherwise) implements Op {
        @Override
        public String line() {
            return "if #" + call + " contains " + contains;
        }

        @Override
        public String divider() {
            return "else";
        }

        @Override
        public List<List<Op>> blocks() {
            return List.of(body, otherwise);
        }
    }

    /** Branches side by side. When all have ended, it throws the first error in their order. */
    record All(List<List<Op>> blocks) implements Op {
        @Override
        public String line() {
            return "side by side";
        }
    }

    /** Describes it without its blocks. */
    String line();

    /** Returns the line that stands between its blocks. */
    default String divider() {
        return "and";
    }

    default List<List<Op>> blocks() {
        return List.of();
    }

    /** Returns the operations of a kind in a block, at any depth. */
    static <T extends Op> Stream<T> find(Class<T> kind, List<Op> block) {
        return block.stream()
                .flatMap(op -> Stream.concat(
                        Stream.of(op).filter(kind::isInstance).map(kind::cast),
                        op.blocks().stream().flatMap(inner -> find(kind, inner))));
    }

    /** Returns a block as indented text. */
    static String print(List<Op> block) {
        StringBuilder text = new StringBuilder();
        for (Op op : block) {
            text.append(op instanceof Call call ? "#" + call.id() + " " : "")
                    .append(op.line())
                    .append('\n');
            text.append(String.join(
                    op.divider() + "\n", op.blocks().stream().map(Op::print).toList()));
        }
        return text.toString().indent(2);
    }

    private static String note(List<Fate> fates) {
        return fates.isEmpty() ? "" : " " + fates;
    }

    private static String within(Optional<Integer> millis) {
        return millis.map(limit -> " within " + limit + " ms").orElse("");
    }
}
