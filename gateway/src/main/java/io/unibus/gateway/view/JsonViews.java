package io.unibus.gateway.view;

import io.unibus.client.RoomInvitation;
import io.unibus.client.RoomMessage;
import io.unibus.client.RoomRef;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceInfo;
import io.unibus.client.invitation.InvitationInfo;
import io.unibus.client.job.JobInfo;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.MemberName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The client's values as the protocol shows them. */
public final class JsonViews {
    private JsonViews() {}

    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static <T> Json list(Collection<T> values, Function<T, Json> view) {
        List<Json> views = new ArrayList<>(values.size());
        values.forEach(value -> views.add(view.apply(value)));
        return Json.array(views);
    }

    public static Json endpoints(Collection<Endpoint> endpoints) {
        return list(endpoints, endpoint -> Json.of(endpoint.nkey()));
    }

    public static JsonMap headers(Map<String, String> headers) {
        Map<String, Json> fields = new LinkedHashMap<>();
        headers.forEach((name, value) -> fields.put(name, Json.of(value)));
        return JsonMap.of(fields);
    }

    public static JsonMap room(RoomRef room) {
        JsonMap fields = Json.object()
                .with("room_id", room.roomId().value())
                .with("subject", room.subject().value())
                .with("role", word(room.role()))
                .with("encrypted", room.policy().encrypted());
        return room.policy()
                .history()
                .map(kept -> Json.object()
                        .with("max_age_ms", kept.maxAge().toMillis())
                        .with("max_bytes", kept.maxBytes()))
                .map(history -> fields.with("history", history))
                .map(kept -> room.policy().isQueue() ? kept.with("queue", true) : kept)
                .orElse(fields);
    }

    public static JsonMap member(Member member) {
        return markRevoked(member(member.endpoint(), member.role(), Optional.empty()), member.revoked());
    }

    public static JsonMap member(ChainMember member) {
        return member(member.endpoint(), member.role(), member.name());
    }

    public static JsonMap member(Endpoint endpoint, MemberRole role, Optional<MemberName> name) {
        return Json.object()
                .with("endpoint", endpoint.nkey())
                .with("role", word(role))
                .withOptional("name", name.map(MemberName::value));
    }

    public static JsonMap markRevoked(JsonMap member, boolean isRevoked) {
        return isRevoked ? member.with("revoked", true) : member;
    }

    public static JsonMap invitation(RoomInvitation invitation) {
        return Json.object()
                .with("room_id", invitation.room().value())
                .with("subject", invitation.subject().value())
                .withOptional("author", invitation.author().map(Endpoint::nkey))
                .with("members", list(invitation.members(), JsonViews::member));
    }

    public static JsonMap string(InvitationInfo info) {
        return Json.object()
                .with("id", info.id().value())
                .with("state", word(info.state()))
                .withOptional("name", info.name())
                .withOptional("room_id", info.terms().room().map(RoomId::value))
                .with("uses", info.terms().uses())
                .with("expires_at", info.terms().expiresAt().toString())
                .with("joined", endpoints(info.joined()));
    }

    /** Returns a message. Unlike the other views it copies no fields, since there are so many messages. */
    public static Item message(Subject subject, RoomMessage message) {
        Map<String, Json> fields = new LinkedHashMap<>();
        fields.put("room_id", Json.of(message.room().value()));
        fields.put("subject", Json.of(subject.value()));
        fields.put("id", Json.of(message.id()));
        message.sender().ifPresent(sender -> fields.put("sender", Json.of(sender.nkey())));
        message.senderName().ifPresent(name -> fields.put("sender_name", Json.of(name.value())));
        fields.put("mine", Json.of(message.isMine()));
        fields.put("sent_at", Json.of(message.sentAt().toString()));
        fields.put("replay", Json.of(message.isReplay()));
        message.position().ifPresent(position -> {
            fields.put("position", Json.of(position));
            fields.put("index", Json.of(message.index()));
            fields.put("cursor", Json.of(HistoryPlace.of(message).toString()));
        });
        message.file().ifPresent(file -> fields.put("file", FileViews.notice(file)));
        Content content = new Content(message.type(), message.bytes());
        fields.putAll(content.toJson(message.sender().isEmpty()).fields());
        return new Item(JsonMap.of(fields), content.bytes().length);
    }

    public static Item part(CallPart part) {
        Content content = new Content(part.type(), part.bytes());
        return new Item(content.toJson(), content.bytes().length);
    }

    public static JsonMap instance(InstanceInfo instance) {
        return Json.object()
                .with("id", instance.id())
                .with("endpoint", instance.endpoint().nkey())
                .withOptional("name", instance.name().map(MemberName::value))
                .with("mine", instance.isMine())
                .with("services", list(instance.services(), JsonViews::service));
    }

    private static JsonMap service(ServiceInfo service) {
        return Json.object()
                .with("name", service.name())
                .with("description", service.description())
                .with("capacity", service.capacity())
                .with("takes_jobs", service.takesJobs());
    }

    public static JsonMap job(JobInfo job) {
        return Json.object()
                .with("id", job.id())
                .with("service", job.service())
                .withOptional("key", job.key())
                .with("state", word(job.state()))
                .withOptional("error", job.error())
                .with("attempts", job.attempts())
                .with("max_attempts", job.maxAttempts())
                .with("submitted_at", job.submitted().toString())
                .with("submitter", job.submitter().nkey())
                .withOptional("submitter_name", job.submitterName().map(MemberName::value))
                .withOptional("worker", job.worker().map(Endpoint::nkey))
                .withOptional("worker_name", job.workerName().map(MemberName::value));
    }
}
