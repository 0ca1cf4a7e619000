package io.unibus.protocol.invitation;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.EndpointSignatures;
import io.unibus.protocol.EndpointSigner;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.FieldWriter;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The signature of an invitation's key for one joiner; the body of {@code POST /invitations/{invitation}/redeem}. It is
 * of no use to another endpoint, and so no secret.
 *
 * <p>The signed text is a list of three fields, each after its length in two bytes: the label {@code
 * unibus invitation v1}, the room id (empty without a room), and the 32 bytes of the joiner's public key.
 *
 * @param signature 64 bytes of pure Ed25519, in base64 with padding
 */
public record InvitationProof(String signature) {
    private static final String LABEL = "unibus invitation v1";
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9+/]{85}[AQgw]==");

    /** @throws MalformedException when it has another form */
    public InvitationProof {
        if (!FORM.matcher(signature).matches()) {
            throw new MalformedException("invitation", "its signature must be 64 bytes in base64, with padding");
        }
    }

    /** Returns the proof for a joiner, signed with the invitation's private key. */
    public static InvitationProof sign(EndpointSigner key, Optional<RoomId> room, Endpoint joiner) {
        return new InvitationProof(Base64.getEncoder().encodeToString(key.sign(signedText(room, joiner))));
    }

    /** Returns whether the key of an invitation has signed this room and joiner. */
    public boolean isValid(InvitationId invitation, Optional<RoomId> room, Endpoint joiner) {
        return EndpointSignatures.isValid(
                Endpoint.ofPublicKey(invitation.publicKey()),
                signedText(room, joiner),
                Base64.getDecoder().decode(signature));
    }

    private static byte[] signedText(Optional<RoomId> room, Endpoint joiner) {
        return new FieldWriter(LABEL)
                .ascii(room.map(RoomId::value).orElse(""))
                .field(joiner.publicKey())
                .toBytes();
    }

    public static InvitationProof fromJson(JsonObject json) {
        InvitationProof proof = new InvitationProof(json.requiredString("signature"));
        json.refuseUnknownFields();
        return proof;
    }

    public void writeFields(JsonWriter json) {
        json.field("signature", signature);
    }
}
