package io.unibus.client.internal.run;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A try of a step that another follows. Its {@code fail} holds this in place of an error. Times are in milliseconds.
 *
 * @param until the end of its pause, by the host's clock
 * @param isFixed whether its error has asked for that pause
 * @param saves the number of earlier saves of this step's tries
 * @param isReplayed whether an earlier run has noted it
 */
record FailedTry(
        long number, long until, long pause, boolean isFixed, long saves, boolean isReplayed, boolean needsSave) {
    /** A job parks during such a pause. */
    private static final long LONG_PAUSE = 5_000;

    /** Returns empty for the text of an error. */
    static Optional<FailedTry> read(String text) {
        if (!text.contains("\"try\"")) {
            return Optional.empty();
        }
        try {
            JsonObject json = JsonObject.parse(text.getBytes(StandardCharsets.UTF_8));
            return Optional.of(new FailedTry(
                    json.requiredLong("try"),
                    json.requiredLong("until"),
                    json.requiredLong("pause"),
                    json.bool("fixed").orElse(false),
                    json.requiredLong("parked"),
                    /* isReplayed= */ true,
                    /* needsSave= */ false));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    String text() {
        return "{\"try\":" + number + ",\"until\":" + until + ",\"pause\":" + pause + (isFixed ? ",\"fixed\":true" : "")
                + ",\"parked\":" + saves + "}";
    }

    boolean hasLongPause() {
        return pause >= LONG_PAUSE;
    }
}
