package io.unibus.node.control;

import io.unibus.client.Identity;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RemoveMemberRequest;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainRoomId;
import io.unibus.protocol.chain.ChainRules;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.CreationNonce;
import io.unibus.protocol.chain.LinkDraft;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RoomLink;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates requests for an encrypted room with signed links. Knows only the links of the chain that it was given. */
public final class SignedRoom {
    private static final Instant TIME = Instant.parse("2026-11-21T08:50:00.123Z");

    private final SecureRandom random = new SecureRandom();
    private final byte[] firstKey = roomKey();
    private final Identity creator;
    private final Subject subject;
    private final SealedKey key;
    private final RoomPolicy policy;
    private ChainState state;
    private @Nullable ChainState lastSigned;

    /** Starts the chain of a room that no node has yet. */
    public SignedRoom(Identity creator, Subject subject, SealedKey key) {
        this(creator, Optional.of(subject), key, RoomPolicy.DEFAULT);
    }

    /** Starts the chain of a room with the default subject. */
    public SignedRoom(Identity creator, SealedKey key) {
        this(creator, key, RoomPolicy.DEFAULT);
    }

    /** Starts the chain of a room with the default subject and an encrypting policy. */
    public SignedRoom(Identity creator, SealedKey key, RoomPolicy policy) {
        this(creator, Optional.empty(), key, policy);
    }

    private SignedRoom(Identity creator, Optional<Subject> chosen, SealedKey key, RoomPolicy policy) {
        CreationNonce nonce = CreationNonce.random(random);
        RoomId room = ChainRoomId.derive(creator.endpoint(), nonce);
        this.creator = creator;
        this.subject = chosen.orElseGet(() -> Subject.defaultFor(room));
        this.key = key;
        this.policy = policy;
        LinkDraft first = LinkDraft.create(creator.endpoint(), nonce, policy, subject, firstKey)
                .add(creator.endpoint(), MemberRole.OWNER)
                .keys(Map.of(creator.endpoint(), key));
        this.state = sign(first, creator);
    }

    /** Applies the last link that this object has created, as if a node had accepted it. */
    public SignedRoom taken() {
        state = Objects.requireNonNull(lastSigned);
        return this;
    }

    public RoomId id() {
        return state.room();
    }

    /** Returns the state of the room after the last known link. */
    public ChainState state() {
        return state;
    }

    public CreateRoomRequest creation() {
        return new CreateRoomRequest(
                Optional.of(id()),
                Optional.of(subject),
                policy,
                Map.of(creator.endpoint(), key),
                Optional.of(state.link().encoded()));
    }

    /** Applies links that a node has accepted. */
    public void follow(List<RoomLink> links) {
        for (RoomLink link : links) {
            if (link.number() > state.head().number()) {
                state = ((LinkOutcome.Accepted) ChainRules.next(state, link)).state();
            }
        }
    }

    public InviteRequest invitation(Identity author, Endpoint endpoint, MemberRole role, SealedKey sealed) {
        LinkDraft draft =
                LinkDraft.follow(state, author.endpoint()).add(endpoint, role).keys(Map.of(endpoint, sealed));
        return new InviteRequest(
                endpoint,
                role,
                state.epoch(),
                Optional.of(sealed),
                Optional.of(sign(draft, author).link().encoded()));
    }

    public RemoveMemberRequest removal(Identity author, Endpoint endpoint) {
        LinkDraft draft = LinkDraft.follow(state, author.endpoint()).remove(endpoint);
        return new RemoveMemberRequest(Optional.of(sign(draft, author).link().encoded()));
    }

    public RekeyRequest rekey(Identity author, Map<Endpoint, SealedKey> keys, Collection<Endpoint> remove) {
        LinkDraft draft = LinkDraft.follow(state, author.endpoint()).keys(keys);
        if (policy.isQueue()) {
            draft.rekeyQueue(firstKey, firstKey); // a node cannot tell that the key stays the same
        } else {
            draft.rekey(roomKey());
        }
        remove.forEach(draft::remove);
        Epoch next = state.epoch().next();
        return new RekeyRequest(
                next, keys, remove, Optional.of(sign(draft, author).link().encoded()));
    }

    private byte[] roomKey() {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return bytes;
    }

    private ChainState sign(LinkDraft draft, Identity author) {
        LinkOutcome outcome = draft.sign(TIME, author::sign);
        if (outcome instanceof LinkOutcome.Accepted accepted) {
            lastSigned = accepted.state();
            return accepted.state();
        }
        throw new IllegalArgumentException("no such link: " + outcome);
    }
}
