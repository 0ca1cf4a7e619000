package io.unibus.node.control;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationProof;
import java.security.SecureRandom;
import java.util.Optional;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** The key pair of a new invitation. */
public final class InvitationKey {
    private final Ed25519PrivateKeyParameters key = new Ed25519PrivateKeyParameters(new SecureRandom());

    public InvitationId id() {
        return InvitationId.ofPublicKey(key.generatePublicKey().getEncoded());
    }

    public InvitationProof proof(Optional<RoomId> room, Endpoint joiner) {
        return InvitationProof.sign(this::sign, room, joiner);
    }

    private byte[] sign(byte[] text) {
        byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        key.sign(Ed25519.Algorithm.Ed25519, null, text, 0, text.length, signature, 0);
        return signature;
    }
}
