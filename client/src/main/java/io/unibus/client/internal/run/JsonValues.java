package io.unibus.client.internal.run;

import io.unibus.client.internal.call.HandlerErrors;
import io.unibus.client.job.JsonCodec;
import io.unibus.protocol.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;

/** Applies the codecs of programs. Whatever a codec throws becomes a {@link MalformedException}. */
public final class JsonValues {
    private static final int REASON_LENGTH = 500;

    private JsonValues() {}

    public static <T> byte[] encode(JsonCodec<T> codec, T value) {
        return apply(() -> codec.encode(value), "write");
    }

    /** Takes no bytes as null, since a handler without a result and TypeScript's {@code undefined} store none. */
    public static <T> T decode(JsonCodec<T> codec, byte[] json) {
        return apply(() -> codec.decode(json.length == 0 ? "null".getBytes(StandardCharsets.UTF_8) : json), "read");
    }

    private static <T> T apply(Callable<T> codec, String verb) {
        try {
            return codec.call();
        } catch (Exception e) {
            String reason = HandlerErrors.textOf(e);
            MalformedException error = new MalformedException(
                    "json",
                    "the codec cannot " + verb + " the value: "
                            + reason.substring(0, Math.min(reason.length(), REASON_LENGTH)));
            error.initCause(e);
            throw error;
        }
    }
}
