package io.unibus.gateway.operation;

import io.unibus.client.invitation.InvitationRequest;
import io.unibus.client.invitation.NewInvitation;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.invitation.InvitationId;
import java.net.URI;

/** The methods for invitations to rooms, and for invitation strings. */
final class InvitationOperations {
    private InvitationOperations() {}

    static JsonMap list(OpenRequest request, JsonMap params) {
        return Json.object().with("invitations", JsonViews.list(request.client().invitations(), JsonViews::invitation));
    }

    static JsonMap accept(OpenRequest request, JsonMap params) {
        request.client()
                .acceptInvitationsFrom(Params.endpoints(params, "from")
                        .orElseThrow(() -> GatewayException.invalidParams("the field from is missing")));
        return Json.object();
    }

    static JsonMap createString(OpenRequest request, JsonMap params) {
        InvitationRequest wanted = InvitationRequest.named(params.requiredText("name"));
        wanted = Params.count(params, "uses", Integer.MAX_VALUE)
                .map(wanted::uses)
                .orElse(wanted);
        wanted = Params.duration(params, "lifetime_ms").map(wanted::lifetime).orElse(wanted);
        wanted = wanted.urls(params.texts("urls").stream().map(URI::create).toList());
        wanted = params.bool("admin").orElse(false) ? wanted.asAdmin() : wanted;
        wanted = params.text("room").isPresent()
                ? wanted.toRoom(request.room(params).id())
                : wanted;
        wanted = Params.rights(params, "may").map(wanted::may).orElse(wanted);
        wanted = params.bool("guests").orElse(false) ? wanted.forGuests() : wanted;
        NewInvitation made = request.client().invitationStrings().create(wanted);
        return JsonViews.string(made.info()).with("string", made.string().reveal());
    }

    static JsonMap listStrings(OpenRequest request, JsonMap params) {
        return Json.object()
                .with(
                        "strings",
                        JsonViews.list(request.client().invitationStrings().list(), JsonViews::string));
    }

    static JsonMap revokeString(OpenRequest request, JsonMap params) {
        return JsonViews.string(
                request.client().invitationStrings().revoke(new InvitationId(params.requiredText("id"))));
    }
}
