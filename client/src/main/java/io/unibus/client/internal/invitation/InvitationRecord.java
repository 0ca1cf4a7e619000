package io.unibus.client.internal.invitation;

import io.unibus.client.invitation.InvitationInfo;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The inviter's own record of an invitation to a room, which alone decides who is admitted. It holds no secret.
 *
 * @param head empty for a room without encryption
 * @param members of such a room at the time of the invitation, by which a removal is noticed
 * @param counted the endpoints that have taken a use
 * @param admitted those of them that became members
 * @param isReported whether a node knows the status
 */
record InvitationRecord(
        InvitationTerms terms,
        Endpoint inviter,
        MemberName name,
        Optional<MemberRights> may,
        Optional<ChainHead> head,
        List<Endpoint> members,
        List<Endpoint> counted,
        List<Endpoint> admitted,
        InvitationStatus status,
        boolean isReported) {
    static InvitationRecord of(
            InvitationTerms terms,
            Endpoint inviter,
            MemberName name,
            Optional<MemberRights> may,
            Optional<ChainHead> head,
            List<Endpoint> members) {
        return new InvitationRecord(
                terms, inviter, name, may, head, members, List.of(), List.of(), InvitationStatus.ACTIVE, true);
    }

    InvitationId id() {
        return terms.id();
    }

    RoomId room() {
        return terms.room().orElseThrow();
    }

    InvitationInfo info(Instant now) {
        return InvitationStates.info(terms, Optional.of(name.value()), status, admitted, now);
    }

    boolean isOpen(Instant now) {
        return info(now).state() == InvitationInfo.State.OPEN;
    }

    /** Returns whether an endpoint has a use, or could take one, and has not been admitted by it. */
    boolean mayAdmit(Endpoint joiner, Instant now) {
        return isOpen(now) && !admitted.contains(joiner) && (counted.contains(joiner) || counted.size() < terms.uses());
    }

    InvitationRecord counting(Endpoint joiner) {
        return new InvitationRecord(
                terms, inviter, name, may, head, members, with(counted, joiner), admitted, status, isReported);
    }

    InvitationRecord admitting(Endpoint joiner) {
        return new InvitationRecord(
                terms, inviter, name, may, head, members, counted, with(admitted, joiner), status, isReported);
    }

    /** Returns the record with an end, unless it has one. */
    InvitationRecord ended(InvitationStatus end) {
        return status == InvitationStatus.ACTIVE
                ? new InvitationRecord(terms, inviter, name, may, head, members, counted, admitted, end, false)
                : this;
    }

    InvitationRecord reported() {
        return new InvitationRecord(terms, inviter, name, may, head, members, counted, admitted, status, true);
    }

    private static List<Endpoint> with(List<Endpoint> endpoints, Endpoint another) {
        return Stream.concat(endpoints.stream(), Stream.of(another)).distinct().toList();
    }

    static InvitationRecord fromJson(JsonObject json) {
        InvitationTerms terms = json.object("terms")
                .map(InvitationTerms::fromJson)
                .filter(read -> read.room().isPresent())
                .orElseThrow(() -> new MalformedException("invitation", "its record has no room"));
        return new InvitationRecord(
                terms,
                Endpoint.parse(json.requiredString("inviter")),
                new MemberName(json.requiredString("name")),
                json.string("may").map(MemberRights::parse),
                json.string("head_hash")
                        .map(hash -> new ChainHead(
                                json.requiredLong("head_number"),
                                ChainDigest.of(HexFormat.of().parseHex(hash)))),
                json.strings("members").stream().map(Endpoint::parse).toList(),
                json.strings("counted").stream().map(Endpoint::parse).toList(),
                json.strings("admitted").stream().map(Endpoint::parse).toList(),
                InvitationStatus.parse(json.requiredString("status")),
                json.requiredBoolean("reported"));
    }

    void writeFields(JsonWriter json) {
        json.object("terms", terms::writeFields);
        json.field("inviter", inviter.nkey());
        json.field("name", name.value());
        may.ifPresent(rights -> json.field("may", rights.toString()));
        head.ifPresent(it -> {
            json.field("head_number", it.number());
            json.field("head_hash", it.hash().hex());
        });
        json.strings("members", members.stream().map(Endpoint::nkey).toList());
        json.strings("counted", counted.stream().map(Endpoint::nkey).toList());
        json.strings("admitted", admitted.stream().map(Endpoint::nkey).toList());
        json.field("status", status.toString());
        json.field("reported", isReported);
    }
}
