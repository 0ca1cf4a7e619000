package io.unibus.gateway.operation;

import io.unibus.client.BusRoom;
import io.unibus.client.RoomRef;
import io.unibus.client.VerifiedChain;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The methods for rooms and their members. */
final class RoomOperations {
    private static final Duration DEFAULT_HISTORY_AGE = Duration.ofDays(7);
    private static final long DEFAULT_HISTORY_BYTES = 64L << 20;

    private RoomOperations() {}

    static JsonMap list(OpenRequest request, JsonMap params) {
        return Json.object().with("rooms", JsonViews.list(request.client().listMyRooms(), JsonViews::room));
    }

    static JsonMap create(OpenRequest request, JsonMap params) {
        RoomPolicy policy = new RoomPolicy(params.bool("encrypted").orElse(true), history(params));
        if (params.bool("queue").orElse(false)) {
            policy = policy.withQueue(
                    policy.history().orElse(new HistoryPolicy(DEFAULT_HISTORY_AGE, DEFAULT_HISTORY_BYTES)));
        }
        Optional<Subject> subject = params.text("subject").map(Subject::new);
        return JsonViews.room(request.client()
                .createRoom(subject, policy, Params.name(params))
                .info());
    }

    private static Optional<HistoryPolicy> history(JsonMap params) {
        Optional<JsonMap> limits = params.get("history").orElse(Json.NULL) instanceof Json.Bool wanted
                ? Optional.of(Json.object()).filter(defaults -> wanted.value())
                : params.object("history");
        return limits.map(given -> new HistoryPolicy(
                Params.duration(given, "max_age_ms").orElse(DEFAULT_HISTORY_AGE),
                given.integer("max_bytes").orElse(DEFAULT_HISTORY_BYTES)));
    }

    static JsonMap join(OpenRequest request, JsonMap params) {
        return JsonViews.room(request.room(params).info());
    }

    /** Leaves a room without joining it first, so that one that is only offered, or is broken, can be left. */
    static JsonMap leave(OpenRequest request, JsonMap params) {
        String name = params.requiredText("room");
        List<RoomId> named = request.client().listMyRooms().stream()
                .filter(room -> room.subject().value().equals(name)
                        || room.roomId().value().equals(name))
                .map(RoomRef::roomId)
                .toList();
        RoomId room = named.size() == 1 ? named.get(0) : request.room(params).id();
        request.client().leave(room);
        request.gateway().rooms().forget(room);
        return Json.object();
    }

    static JsonMap delete(OpenRequest request, JsonMap params) {
        BusRoom room = request.room(params);
        room.delete();
        request.gateway().rooms().forget(room.id());
        return Json.object();
    }

    static JsonMap rekey(OpenRequest request, JsonMap params) {
        request.room(params).rekey();
        return Json.object();
    }

    static JsonMap members(OpenRequest request, JsonMap params) {
        BusRoom room = request.room(params);
        return room.verify()
                .map(RoomOperations::signedMembers)
                .orElseGet(() -> Json.object()
                        .with(
                                "members",
                                JsonViews.list(request.client().controlPlane().members(room.id()), JsonViews::member)));
    }

    private static JsonMap signedMembers(VerifiedChain chain) {
        Json members = JsonViews.list(
                chain.state().members().values(),
                member -> JsonViews.markRevoked(
                        JsonViews.member(member), chain.revoked().contains(member.endpoint())));
        return Json.object()
                .with("members", members)
                .with("fingerprint", chain.fingerprint().toString());
    }

    static JsonMap invite(OpenRequest request, JsonMap params) {
        MemberRole role = params.text("role").map(MemberRole::parse).orElse(MemberRole.MEMBER);
        Optional<MemberName> name = Params.name(params);
        BusRoom room = request.room(params);
        Member member = room.invite(Params.endpoint(params), role, name);
        return JsonViews.member(
                member.endpoint(),
                member.role(),
                name.filter(signed -> room.info().policy().encrypted()));
    }

    static JsonMap remove(OpenRequest request, JsonMap params) {
        return Json.object()
                .with("unconfirmed", JsonViews.endpoints(request.room(params).remove(Params.endpoint(params))));
    }
}
