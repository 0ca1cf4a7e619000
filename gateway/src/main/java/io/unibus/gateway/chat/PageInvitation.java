package io.unibus.gateway.chat;

import io.unibus.client.invitation.InvitationRequest;
import io.unibus.client.invitation.NewInvitation;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.protocol.invitation.InvitationTerms;

/** Makes an invitation to a room, and tells the page who can use it. */
final class PageInvitation {
    private PageInvitation() {}

    static void create(OpenRequest request, JsonMap params) {
        InvitationRequest wanted = InvitationRequest.named(params.requiredText("name"))
                .toRoom(request.room(params).id());
        NewInvitation made = request.client().invitationStrings().create(wanted);
        InvitationTerms terms = made.info().terms();
        request.succeed(Json.object()
                .with("string", made.string().reveal())
                .with("expires_at", terms.expiresAt().toString())
                .with("adds_user", terms.handle().isPresent()));
    }
}
