package io.unibus.client.job;

import java.nio.charset.StandardCharsets;

/**
 * The bytes that a handler has emitted at once.
 *
 * @param attempt the number of the attempt that has emitted it, from 1
 * @param restarted whether an attempt broke off before this part, so that the handler may emit earlier parts again
 * @param gap whether parts before this one were lost, because the follower came late or was too slow
 */
public record OutputPart(JobContent content, int attempt, boolean restarted, boolean gap) {
    /** Returns its content decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    public String text() {
        return new String(content.bytes(), StandardCharsets.UTF_8);
    }
}
