package io.unibus.client.job;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A signal that a job has received.
 *
 * @param sender the member that has signed it
 */
public record JobSignal(String name, Endpoint sender, Optional<MemberName> senderName, JobContent content) {
    /** Returns its content decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    public String text() {
        return new String(content.bytes(), StandardCharsets.UTF_8);
    }
}
