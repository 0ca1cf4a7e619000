package io.unibus.client.job;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * One version of a named value.
 *
 * @param version above 0 and below 2^53, and greater than that of each earlier put in the queue
 * @param writer the member that has signed it
 */
public record SharedValue(
        String name, long version, Endpoint writer, Optional<MemberName> writerName, JobContent content) {
    /** Returns its content decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    public String text() {
        return new String(content.bytes(), StandardCharsets.UTF_8);
    }
}
