package io.unibus.client.file;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.disk.HostSystem;
import java.time.Instant;
import java.util.Optional;

/**
 * A file of a room. Its sender has signed all values but the expiry, which the node states. An unfinished or unreadable file has an
 * empty name, and the node states all its values.
 *
 * @param name any text that the sender chose; never use it as a path
 * @param senderName the name that the sender's inviter chose and signed
 * @param expiresAt empty for the file of a job, and for an unfinished upload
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
    /** The kinds of files that {@link RoomFiles#listAll} returns. */
    public enum Kind {
        FILE,
        /** The content or the result of a job. */
        JOB,
        /** An upload that is under way or was stopped. Its whole size is reserved. */
        UNFINISHED,
        /** A file that is damaged, or was sealed before this member joined. */
        UNREADABLE
    }

    public Kind kind() {
        if (name.isEmpty()) {
            return expiresAt.isEmpty() ? Kind.UNFINISHED : Kind.UNREADABLE;
        }
        return expiresAt.isEmpty() ? Kind.JOB : Kind.FILE;
    }

    /**
     * Returns the name with an underscore for each character that could choose a directory, hide the file, or begin an option. On Windows,
     * an underscore also replaces each character that is forbidden there, and precedes the name of a device, such as {@code NUL}.
     */
    public String safeName() {
        return HostSystem.current().legalName(name.replaceAll("^[-.~ ]|[/\\\\:\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "_"));
    }
}
