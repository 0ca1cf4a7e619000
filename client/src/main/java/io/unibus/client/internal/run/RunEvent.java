package io.unibus.client.internal.run;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Something that a handler has done or seen, or a mark for the next run. Texts that do not apply are empty.
 *
 * @param operation the number of the try, a space and the stored name; empty in a mark
 * @param age of the run, in milliseconds
 * @param outer the id of the innermost step around an operation that begins
 * @param isLoose whether an operation has begun on another thread than the handler's
 * @param role of an operation that begins
 * @param isPrompt whether an operation has begun in the handler's reaction to another event
 * @param counts those of the names inside a step that a replay does not run. In a {@code pace}, it is the id of a gated step.
 *     In the mark of a failed attempt, it has the ids of the steps that have thrown its error, each on a line.
 *     In a loose beginning that a timer may have caused, it is the id of the event before it.
 * @param error the stored error of a step that has failed. In a {@code keep}, it is a delay, a code and a message, each on a line.
 */
public record RunEvent(
        Kind kind,
        String operation,
        long age,
        String outer,
        boolean isLoose,
        Role role,
        boolean isPrompt,
        String counts,
        String error) {
    /** The kinds of events. Notes store their codes. */
    public enum Kind {
        BEGIN(0),
        END(1),
        FAIL(2),
        CANCEL(3),
        /** Repeats an error with a delay for workers of 0.7.0, and is all that those have noted of it. */
        KEEP(4),
        SKIP(5),
        RETRY(6),
        PROBE(7),
        PACE(8),
        /** Says that a step has an undo. The host notes it, and hides it from runs. */
        UNDO(9);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        /** Returns whether such an event concerns the next run, and no operation. */
        public boolean isMark() {
            return this == RETRY || this == PROBE || this == PACE;
        }
    }

    /** Tells whether a replay must repeat a beginning before it starts anything new. */
    public enum Role {
        /** The event is no beginning, or one of 0.7.0 or earlier. */
        UNKNOWN(""),
        /** A step or a spawn has begun. */
        BINDS("binds"),
        /** A wait or an independent step has begun. */
        FREE("free");

        private final String word;

        Role(String word) {
            this.word = word;
        }
    }

    /** The counts of a second beginning by which an accepted new path frees a step. */
    static final String ACCEPTED = "accepted";

    private static final String PROMPT = "prompt";

    private static final Map<Integer, Kind> KINDS =
            Stream.of(Kind.values()).collect(Collectors.toMap(kind -> kind.code, kind -> kind));

    /** Returns an event that has only a kind, an id and an age. */
    public static RunEvent of(Kind kind, String operation, long age) {
        return new RunEvent(kind, operation, age, "", false, Role.UNKNOWN, false, "", "");
    }

    /** Returns an event that has none of the fields of a beginning. */
    static RunEvent closing(Kind kind, String operation, long age, String counts, String error) {
        return new RunEvent(kind, operation, age, "", false, Role.UNKNOWN, false, counts, error);
    }

    /** Returns empty for a kind of a later release. */
    public static Optional<RunEvent> read(BinaryInput in) {
        Optional<Kind> known = Optional.ofNullable(KINDS.get(in.count()));
        String operation = in.text();
        long age = in.number();
        String outer = in.text();
        boolean isLoose = in.flag();
        String counts = in.text();
        String last = in.text();
        return known.map(kind -> {
            List<String> words = kind == Kind.BEGIN ? List.of(last.split(" ", -1)) : List.of();
            String error = kind == Kind.BEGIN ? "" : last;
            return new RunEvent(
                    kind, operation, age, outer, isLoose, roleIn(words), words.contains(PROMPT), counts, error);
        });
    }

    private static Role roleIn(List<String> words) {
        return Stream.of(Role.BINDS, Role.FREE)
                .filter(role -> words.contains(role.word))
                .findFirst()
                .orElse(Role.UNKNOWN);
    }

    /** Returns its stored form. A beginning has its role and its promptness in place of an error, where 0.7.0 ignores them. */
    public byte[] toBytes() {
        return new BinaryOutput()
                .number(kind.code)
                .text(operation)
                .number(age)
                .text(outer)
                .flag(isLoose)
                .text(counts)
                .text(kind == Kind.BEGIN ? role.word + (isPrompt ? " " + PROMPT : "") : error)
                .toBytes();
    }

    /** Returns the stored name in the id of an operation. */
    public static String nameIn(String operation) {
        return operation.substring(operation.indexOf(' ') + 1);
    }
}
