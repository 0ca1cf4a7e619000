package io.unibus.client.file;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.time.Instant;
import java.util.Optional;

/**
 * A complete file. Its sender has signed all values but the expiry, which the node states.
 *
 * @param name any text that the sender chose; never use it as a path
 * @param senderName the name that the sender's inviter chose and signed
 * @param expiresAt empty for the file of a job
 */
public record StoredFile(
        String id,
        String name,
        MessageType type,
        long size,
        Endpoint sender,
        Optional<MemberName> senderName,
        Instant sentAt,
        Optional<Instant> expiresAt) {

    /** Returns the name with an underscore for each character that could choose a directory, hide the file, or begin an option. */
    public String safeName() {
        return name.replaceAll("^[-.~ ]|[/\\\\:\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "_");
    }
}
