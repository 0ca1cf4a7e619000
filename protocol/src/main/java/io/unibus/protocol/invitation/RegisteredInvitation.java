package io.unibus.protocol.invitation;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * An invitation as the nodes keep it. It holds no secret.
 *
 * @param inviter empty for an invitation that was made on the host of a node
 * @param redemptions in the order in which they were counted, one for each endpoint
 */
public record RegisteredInvitation(
        InvitationTerms terms,
        Optional<Endpoint> inviter,
        InvitationStatus status,
        Instant createdAt,
        List<Redemption> redemptions) {
    public RegisteredInvitation {
        createdAt = createdAt.truncatedTo(ChronoUnit.MILLIS);
        redemptions = List.copyOf(redemptions);
    }

    public InvitationId id() {
        return terms.id();
    }

    public int usesLeft() {
        return Math.max(0, terms.uses() - redemptions.size());
    }

    public boolean isExpired(Instant now) {
        return !now.isBefore(terms.expiresAt());
    }

    public boolean isRedeemedBy(Endpoint joiner) {
        return redemptions.stream().anyMatch(it -> it.endpoint().equals(joiner));
    }

    public static RegisteredInvitation fromJson(JsonObject json) {
        RegisteredInvitation invitation = new RegisteredInvitation(
                InvitationTerms.readFields(json),
                json.string("inviter").map(Endpoint::parse),
                InvitationStatus.parse(json.requiredString("status")),
                json.requiredInstant("created_at"),
                json.objects("redemptions").stream().map(Redemption::fromJson).toList());
        json.refuseUnknownFields();
        return invitation;
    }

    public void writeFields(JsonWriter json) {
        terms.writeFields(json);
        inviter.ifPresent(it -> json.field("inviter", it.nkey()));
        json.field("status", status.toString());
        json.field("created_at", createdAt);
        json.array("redemptions", redemptions, Redemption::writeFields);
    }
}
