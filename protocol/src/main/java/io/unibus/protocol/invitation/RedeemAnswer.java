package io.unibus.protocol.invitation;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.User;
import java.time.Instant;
import java.util.Optional;

/**
 * The answer to a joiner whose use of an invitation has been counted.
 *
 * @param user the joiner on the allowlist; empty when it is not listed, and the node serves it nevertheless
 * @param expiresAt the expiry of the invitation
 */
public record RedeemAnswer(Optional<User> user, Instant expiresAt) {
    public static RedeemAnswer fromJson(JsonObject json) {
        RedeemAnswer answer =
                new RedeemAnswer(json.object("user").map(User::fromJson), json.requiredInstant("expires_at"));
        json.refuseUnknownFields();
        return answer;
    }

    public void writeFields(JsonWriter json) {
        user.ifPresent(it -> json.object("user", it::writeFields));
        json.field("expires_at", expiresAt);
    }
}
