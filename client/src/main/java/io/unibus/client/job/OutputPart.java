package io.unibus.client.job;

import java.nio.charset.StandardCharsets;

/**
 * The bytes that a handler has emitted at once.
 *
 * @param attempt the number of the attempt that has emitted it or restarted the output, from 1
 * @param restarted whether the output begins anew with this part, because an attempt or a step is repeated: clear your text
 * @param gap whether parts before this one may be missing, because the follower came late or was too slow
 */
public record OutputPart(JobContent content, int attempt, boolean restarted, boolean gap) {
    /** Returns its content decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    public String text() {
        return new String(content.bytes(), StandardCharsets.UTF_8);
    }
}
