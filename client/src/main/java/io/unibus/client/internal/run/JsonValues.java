package io.unibus.client.internal.run;

import io.unibus.client.internal.call.HandlerErrors;
import io.unibus.client.job.JsonCodec;
import io.unibus.protocol.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Applies the codecs of programs. Whatever a codec throws becomes a {@link MalformedException}. */
public final class JsonValues {
    public static final String INVALID_INPUT = "invalid-input";
    public static final String INVALID_VALUE = "invalid-value";

    private static final String CANNOT_READ = "the codec cannot read the value: ";
    private static final String CANNOT_WRITE = "the codec cannot write the value: ";
    private static final int REASON_LENGTH = 500;

    private JsonValues() {}

    public static <T> byte[] encode(JsonCodec<T> codec, T value) {
        return apply(() -> Objects.requireNonNull(codec.encode(value), "it has returned null"), CANNOT_WRITE);
    }

    /** Takes no bytes as null, since a handler without a result and TypeScript's {@code undefined} store none. */
    public static <T> T decode(JsonCodec<T> codec, byte[] json) {
        return apply(
                () -> codec.decode(json.length == 0 ? "null".getBytes(StandardCharsets.UTF_8) : json), CANNOT_READ);
    }

    /** Returns whether an error says that a codec cannot read a value. A worker with other code may be able to. */
    public static boolean isUnreadable(@Nullable Throwable error) {
        return error instanceof MalformedException refusal
                && refusal.getMessage().contains(CANNOT_READ);
    }

    /** Returns the error of a job, with a refusal as its cause. */
    public static RuntimeException causedBy(MalformedException refusal, RuntimeException error) {
        error.initCause(refusal);
        return error;
    }

    private static <T> T apply(Callable<T> codec, String failure) {
        try {
            return codec.call();
        } catch (Throwable e) { // also the overflow of a stack, or a missing method of a library
            String reason = HandlerErrors.textOf(e);
            MalformedException error = new MalformedException(
                    "json", failure + reason.substring(0, Math.min(reason.length(), REASON_LENGTH)));
            error.initCause(e);
            throw error;
        }
    }
}
