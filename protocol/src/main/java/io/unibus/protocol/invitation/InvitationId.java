package io.unibus.protocol.invitation;

import io.unibus.protocol.MalformedException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** The name of an invitation: its Ed25519 public key, as 64 hexadecimal digits in lower case. It is no secret. */
public record InvitationId(String value) implements Comparable<InvitationId> {
    private static final Pattern FORM = Pattern.compile("[0-9a-f]{64}");

    /** @throws MalformedException when it has another form */
    public InvitationId {
        if (!FORM.matcher(value).matches()) {
            throw new MalformedException("invitation-id", "the id of an invitation has 64 characters of 0-9 a-f");
        }
    }

    /** Returns the id of the invitation with a 32-byte Ed25519 public key. */
    public static InvitationId ofPublicKey(byte[] key) {
        return new InvitationId(HexFormat.of().formatHex(key));
    }

    /** Returns the 32 bytes of the Ed25519 public key. */
    public byte[] publicKey() {
        return HexFormat.of().parseHex(value);
    }

    @Override
    public int compareTo(InvitationId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
