package io.unibus.protocol.invitation;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * One use of an invitation.
 *
 * @param redeemedAt when a node counted it, by that node's word
 */
public record Redemption(Endpoint endpoint, InvitationProof proof, Instant redeemedAt) {
    public Redemption {
        redeemedAt = redeemedAt.truncatedTo(ChronoUnit.MILLIS);
    }

    public static Redemption fromJson(JsonObject json) {
        Redemption redemption = new Redemption(
                Endpoint.parse(json.requiredString("endpoint")),
                new InvitationProof(json.requiredString("signature")),
                json.requiredInstant("redeemed_at"));
        json.refuseUnknownFields();
        return redemption;
    }

    public void writeFields(JsonWriter json) {
        json.field("endpoint", endpoint.nkey());
        proof.writeFields(json);
        json.field("redeemed_at", redeemedAt);
    }
}
