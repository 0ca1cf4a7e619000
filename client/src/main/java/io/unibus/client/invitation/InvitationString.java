package io.unibus.client.invitation;

import io.unibus.client.internal.token.InvitationToken;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.invitation.InvitationId;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The one string that a new peer needs. It is a secret: whoever has it can join until it is used up. Immutable; only {@link
 * #reveal} shows the secret.
 */
public final class InvitationString {
    private final InvitationToken token;

    private InvitationString(InvitationToken token) {
        this.token = token;
    }

    /**
     * Reads a string, also one that is quoted, wrapped into lines, or stands among other words.
     *
     * @throws io.unibus.protocol.MalformedException when it is missing, truncated, mistyped or of a newer version, which the
     *     message tells
     */
    public static InvitationString parse(String text) {
        return new InvitationString(InvitationToken.parse(text));
    }

    /** Returns the text to hand to the joiner: lower-case letters and digits. */
    public String reveal() {
        return token.text();
    }

    /** Returns the name of the invitation, which is no secret. */
    public InvitationId id() {
        return token.id();
    }

    /** Returns the URLs of the bus. */
    public List<URI> urls() {
        return token.address().urls();
    }

    /** Returns the room; empty for an invitation to the bus alone. */
    public Optional<RoomId> room() {
        return token.destination().map(InvitationToken.Destination::room);
    }

    /** Returns the subject of the room. */
    public Optional<Subject> subject() {
        return token.destination().map(InvitationToken.Destination::subject);
    }

    /** Returns the time from which nobody is admitted. */
    public Instant expiresAt() {
        return token.expiresAt();
    }

    @Override
    public String toString() {
        return "InvitationString[" + id() + ", secret <redacted>]";
    }
}
