package io.unibus.client;

import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainRoomId;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.CreationNonce;
import io.unibus.protocol.chain.LinkDraft;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.MemberName;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Creates queues as releases up to 0.7.0 did by default: no link has a table of rights, so they lack children, signals and values. */
public final class PlainQueues {
    private PlainQueues() {}

    /**
     * Creates a queue with all its members, since a later invitation would upgrade it.
     *
     * @param members their names, without the owner
     */
    public static RoomId create(
            ControlPlaneClient node,
            Identity owner,
            String subject,
            HistoryPolicy limits,
            Map<Endpoint, String> members) {
        SecureRandom random = new SecureRandom();
        Endpoint self = owner.endpoint();
        CreationNonce nonce = CreationNonce.random(random);
        RoomId room = ChainRoomId.derive(self, nonce);
        RoomSecret secret = RoomSecret.generate(random);
        RoomPolicy policy = RoomPolicy.DEFAULT.withQueue(limits);
        Map<Endpoint, SealedKey> keys = Map.of(self, secret.seal(room, Epoch.FIRST, self, self));
        ChainState chain = sign(
                LinkDraft.create(self, nonce, policy, new Subject(subject), secret.bytes())
                        .add(self, MemberRole.OWNER)
                        .keys(keys),
                owner);
        node.createRoom(new CreateRoomRequest(
                Optional.of(room),
                Optional.of(new Subject(subject)),
                policy,
                keys,
                Optional.of(chain.link().encoded())));
        for (Endpoint member : members.keySet()) {
            SealedKey key = secret.seal(room, Epoch.FIRST, self, member);
            chain = sign(
                    LinkDraft.follow(chain, self)
                            .add(member, MemberRole.MEMBER, new MemberName(members.get(member)))
                            .keys(Map.of(member, key)),
                    owner);
            node.invite(
                    room,
                    new InviteRequest(
                            member,
                            MemberRole.MEMBER,
                            Epoch.FIRST,
                            Optional.of(key),
                            Optional.of(chain.link().encoded())));
        }
        return room;
    }

    /** Creates a queue as {@code room create --flows} of 0.7.0 did. The workers of that release can use no newer one. */
    public static BusRoom createWithFlows(UnibusClient client, Identity owner, HistoryPolicy limits) {
        String subject = "released." + UUID.randomUUID();
        BusRoom queue = client.room(create(client.controlPlane(), owner, subject, limits, Map.of()));
        queue.rekey();
        return queue;
    }

    private static ChainState sign(LinkDraft draft, Identity owner) {
        return ((LinkOutcome.Accepted) draft.sign(Instant.now(), owner::sign)).state();
    }
}
