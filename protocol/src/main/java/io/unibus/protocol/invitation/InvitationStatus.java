package io.unibus.protocol.invitation;

import io.unibus.protocol.MalformedException;
import java.util.Locale;

/** The state in which people have left an invitation. An active one may still be expired or used up. */
public enum InvitationStatus {
    ACTIVE,
    /** Somebody has withdrawn it. */
    REVOKED,
    /** Its inviter will admit nobody by it, because a member was removed or has lost a right since. */
    VOID;

    /** @throws MalformedException when it is none of the three */
    public static InvitationStatus parse(String text) {
        for (InvitationStatus value : values()) {
            if (value.toString().equals(text)) {
                return value;
            }
        }
        throw new MalformedException("status", "it must be active, revoked or void");
    }

    /** Returns the word on the wire and in the store. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
