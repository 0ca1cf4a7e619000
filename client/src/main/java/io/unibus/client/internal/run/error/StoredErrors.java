package io.unibus.client.internal.run.error;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.client.internal.run.error.ErrorWriter.Limits;
import io.unibus.protocol.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * Stores the error of a step as data, and makes it anew in a replay. Other members write that data, so reading it initializes only
 * exceptions and the enums of their fields, and calls no constructor of a program. Thread-safe.
 */
public final class StoredErrors {
    private static final List<Limits> LIMITS = List.of(
            new Limits(6, 2_048, 50),
            new Limits(6, 1_000, 50),
            new Limits(4, 300, 20),
            new Limits(2, 200, 8),
            new Limits(1, 100, 2),
            new Limits(0, 100, 0));
    private static final List<Integer> FIELD_BYTES = List.of(ErrorWriter.MAX_BYTES, 1_000, 300, 60);

    /**
     * A stored error that can be thrown again.
     *
     * @param missingFields those that are null or 0 for lack of their values, as in {@code HttpException.headers}
     */
    public record Restored(Throwable error, List<String> missingFields) {}

    private StoredErrors() {}

    /** Returns a JSON object of at most 4 KiB, with as much of the error as fits. It never throws. */
    public static String freeze(Throwable error) {
        ErrorClasses classes = new ErrorClasses(Optional.empty());
        return FIELD_BYTES.stream()
                .flatMap(fieldBytes -> LIMITS.stream().map(limits -> new ErrorWriter(limits, fieldBytes, classes)))
                .flatMap(writer -> writer.write(error).stream())
                .findFirst()
                .orElse("{\"unstored\":true}");
    }

    /** Returns a stored error. Its class comes from the loader of the calling handler, or else from the given one. */
    public static Restored thaw(String text, ClassLoader loader) throws UnrestorableException {
        if (text.length() > ErrorWriter.MAX_BYTES) {
            throw new UnrestorableException("its data is too long");
        }
        ErrorReader reader = new ErrorReader(new ErrorClasses(Optional.of(loader)));
        try {
            Throwable error = reader.read(JsonObject.parseAnswer(text.getBytes(UTF_8))); // allows deeper nesting
            return new Restored(error, reader.missingFields());
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            throw new UnrestorableException(
                    "its data is malformed, or does not fit its class ("
                            + e.getClass().getName() + ")",
                    e);
        }
    }
}
