package io.unibus.client.internal.chain;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.RoomLink;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The chain that an invitation string promises: it holds the string's head, and the inviter's link that adds the joiner. */
public record AwaitedChain(RoomId room, Subject subject, ChainHead head, Endpoint inviter, Endpoint joiner) {
    /**
     * Returns in which way a chain breaks the promise; empty if it keeps it. One who was a member at the head needs no further
     * link.
     *
     * @param links verified, from the first on
     */
    public Optional<String> breach(List<RoomLink> links) {
        if (links.stream().map(RoomLink::place).noneMatch(head::equals)) {
            return Optional.of("its chain of members lacks link " + head.number() + " of the invitation string.");
        }
        boolean wasMember = false;
        for (RoomLink link : links) {
            for (LinkAction action : link.content().actions()) {
                if (!action.endpoint().equals(joiner)) {
                    continue;
                }
                boolean adds = action instanceof LinkAction.Add;
                if (link.number() <= head.number()) {
                    wasMember = adds;
                } else if (adds && link.content().author().equals(inviter)) {
                    return Optional.empty();
                }
            }
        }
        return wasMember
                ? Optional.empty()
                : Optional.of("you are a member, although " + inviter + ", who made the invitation string, has not"
                        + " added you. If another owner has, ask that one for a string and join with it.");
    }

    static AwaitedChain fromJson(JsonObject json) {
        return new AwaitedChain(
                new RoomId(json.requiredString("room_id")),
                new Subject(json.requiredString("subject")),
                new ChainHead(
                        json.requiredLong("head_number"),
                        ChainDigest.of(HexFormat.of().parseHex(json.requiredString("head_hash")))),
                Endpoint.parse(json.requiredString("inviter")),
                Endpoint.parse(json.requiredString("joiner")));
    }

    void writeFields(JsonWriter json) {
        json.field("room_id", room.value());
        json.field("subject", subject.value());
        json.field("head_number", head.number());
        json.field("head_hash", head.hash().hex());
        json.field("inviter", inviter.nkey());
        json.field("joiner", joiner.nkey());
    }
}
