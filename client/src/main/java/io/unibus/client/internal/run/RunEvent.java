package io.unibus.client.internal.run;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Something that a handler has done or seen. Texts that do not apply are empty.
 *
 * @param operation the number of the try, a space and the stored name
 * @param age of the run, in milliseconds
 * @param outer the id of the innermost step around an operation that begins
 * @param isLoose whether a replay does not wait for an operation that begins
 * @param counts those of the names inside a step that a replay does not run. In a first beginning, it is the id of an operation
 *     whose outcome was repeated just before. In a second one, it is the id of the first new operation of its run.
 * @param error the delay, the code and the message of a kept error, each on a line
 */
public record RunEvent(
        Kind kind, String operation, long age, String outer, boolean isLoose, String counts, String error) {
    /** The kinds of events. Notes store their codes. */
    public enum Kind {
        BEGIN(0),
        END(1),
        FAIL(2),
        CANCEL(3),
        KEEP(4),
        SKIP(5);

        private final int code;

        Kind(int code) {
            this.code = code;
        }
    }

    private static final Map<Integer, Kind> KINDS =
            Stream.of(Kind.values()).collect(Collectors.toMap(kind -> kind.code, kind -> kind));

    /** Returns empty for a kind of a later release. */
    public static Optional<RunEvent> read(BinaryInput in) {
        int code = in.count();
        String operation = in.text();
        long age = in.number();
        String outer = in.text();
        boolean isLoose = in.flag();
        String counts = in.text();
        String error = in.text();
        return Optional.ofNullable(KINDS.get(code))
                .map(kind -> new RunEvent(kind, operation, age, outer, isLoose, counts, error));
    }

    public byte[] toBytes() {
        return new BinaryOutput()
                .number(kind.code)
                .text(operation)
                .number(age)
                .text(outer)
                .flag(isLoose)
                .text(counts)
                .text(error)
                .toBytes();
    }

    /** Returns the stored name in the id of an operation. */
    public static String nameIn(String operation) {
        return operation.substring(operation.indexOf(' ') + 1);
    }
}
