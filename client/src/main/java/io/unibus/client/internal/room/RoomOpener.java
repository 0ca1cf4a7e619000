package io.unibus.client.internal.room;

import io.unibus.client.ClientException;
import io.unibus.client.RoomForgedException;
import io.unibus.client.RoomInvitation;
import io.unibus.client.RoomRef;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.chain.ChainPreview;
import io.unibus.client.internal.chain.ConfirmedChain;
import io.unibus.client.internal.chain.EpochKeySource;
import io.unibus.client.internal.chain.RoomChains;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.codec.HeadSightings;
import io.unibus.client.internal.codec.PlainRoomCodec;
import io.unibus.client.internal.codec.RoomCodec;
import io.unibus.client.internal.codec.SessionGaps;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainRoomId;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.ReplayGuard;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Verifies the rooms that a node lists, and opens them with the codec for their policy. Thread-safe. */
final class RoomOpener {
    private final EncryptedRoomCodec.FrameSigner signer;
    private final RoomChains chains;
    private final EpochKeySource keys;
    private final ClientParts client;

    /**
     * The replay guards by room. Kept after a room has ended, since a node can hide a room, show it again, and then
     * replay old frames.
     */
    private final Map<RoomId, ReplayGuard> replays = new ConcurrentHashMap<>();

    /**
     * A room with the properties of its verified chain rather than those of the node's list.
     *
     * @param chain empty in a room without encryption
     * @param revoked the members that the node calls revoked
     * @param link the link that there was before the chain was fetched
     * @param isStored whether the chain is only the stored one
     */
    record VerifiedRoom(
            RoomRef room,
            Optional<PinnedChain> chain,
            Set<Endpoint> revoked,
            Optional<BusLink> link,
            boolean isStored) {}

    RoomOpener(EncryptedRoomCodec.FrameSigner signer, RoomChains chains, EpochKeySource keys, ClientParts client) {
        this.signer = signer;
        this.chains = chains;
        this.keys = keys;
        this.client = client;
    }

    /**
     * A verified invitation.
     *
     * @param listed as the node listed the room then
     * @param preview empty in a room without encryption
     */
    record Offer(MemberRoom listed, RoomInvitation invitation, Optional<ChainPreview> preview) {}

    /** Drops the replay guards of rooms that have a tombstone, and so are never opened again. */
    void forget(Set<RoomId> rooms) {
        rooms.forEach(replays::remove);
    }

    /** Returns whether a node lists a room as one that needs a chain, whose verification takes requests. */
    static boolean isListedWithChain(MemberRoom listed) {
        return listed.policy().encrypted() || ChainRoomId.hasForm(listed.roomId());
    }

    private boolean isPlain(MemberRoom listed, Optional<ChainPreview> preview) {
        return !isListedWithChain(listed) && preview.isEmpty() && !chains.isKnownOrAwaited(listed.roomId());
    }

    /**
     * Verifies a room, and stores its chain.
     *
     * @param offer the invitation that is being accepted, if it was verified
     * @throws ClientException when no node answers, or the room differs from what its owners signed
     */
    VerifiedRoom verify(MemberRoom listed, Optional<Offer> offer) {
        RoomId id = listed.roomId();
        if (isPlain(listed, offer.flatMap(Offer::preview))) {
            RoomRef plain = new RoomRef(id, listed.subject(), listed.epoch(), listed.policy(), listed.role());
            return new VerifiedRoom(
                    plain, Optional.empty(), Set.of(), client.session().link(), /* isStored= */ false);
        }
        return verifyChain(id, offer);
    }

    /** Verifies a room that must have a chain, as {@link #verify} does. */
    VerifiedRoom verifyChain(RoomId id, Optional<Offer> offer) {
        Optional<BusLink> link = client.session().link();
        ConfirmedChain confirmed = chains.confirm(id).orElseThrow(() -> RoomChains.notAdopted(id));
        PinnedChain chain = confirmed.chain();
        offer.flatMap(Offer::preview).ifPresent(chains::requireContinued);
        return new VerifiedRoom(
                refOf(chain.state()), Optional.of(chain), confirmed.revoked(), link, /* isStored= */ false);
    }

    /** Returns a room with its stored chain, without a request; empty unless its entry shows that a node has no news of it. */
    Optional<VerifiedRoom> findUnchanged(MemberRoom listed) {
        if (!isListedWithChain(listed) || listed.revokedMembers() > 0) {
            return Optional.empty();
        }
        Optional<BusLink> link = client.session().link();
        return chains.known(listed.roomId())
                .filter(chain -> JoinedRoom.agree(listed, chain.state())
                        && MemberRoom.countsRevoked(
                                listed.role(), chain.state().members().size()))
                .map(chain -> new VerifiedRoom(
                        refOf(chain.state()), Optional.of(chain), Set.of(), link, /* isStored= */ true));
    }

    private RoomRef refOf(ChainState state) {
        return new RoomRef(
                state.room(),
                state.subject(),
                state.epoch(),
                state.policy(),
                self(state).role());
    }

    private ChainMember self(ChainState state) {
        return state.member(signer.endpoint())
                .orElseThrow(() ->
                        new RoomForgedException(state.room(), "you are a member, although no owner has added you."));
    }

    /**
     * Verifies who has invited this identity to a room, and who is in it. Stores nothing.
     *
     * @throws ClientException as {@link #verify} does
     */
    Offer verifyOffer(MemberRoom listed, Optional<Offer> before) {
        RoomId id = listed.roomId();
        Optional<ChainPreview> known = before.flatMap(Offer::preview);
        if (isPlain(listed, known)) {
            return new Offer(listed, new RoomInvitation(id, listed.subject(), Optional.empty(), List.of()), known);
        }
        ChainPreview preview =
                chains.preview(id, signer.endpoint(), known).orElseThrow(() -> RoomChains.notAdopted(id));
        ChainState state = preview.chain().state();
        self(state); // throws unless an owner has added this member
        List<ChainMember> members = List.copyOf(state.members().values());
        return new Offer(
                listed, new RoomInvitation(id, state.subject(), preview.inviter(), members), Optional.of(preview));
    }

    /** Returns a room that is not used yet. Fetches its key, unless its chain is only the stored one. */
    JoinedRoom open(VerifiedRoom verified) {
        RoomId id = verified.room().roomId();
        boolean isQueue = verified.chain()
                .filter(chain -> chain.state().policy().isQueue())
                .isPresent();
        ClientRuntime runtime = isQueue ? client.checkedRuntime() : client.runtime();
        HeadSightings sightings = new HeadSightings();
        Optional<RoomEpochs> epochs = verified.chain()
                .map(chain -> verified.isStored()
                        ? RoomEpochs.stored(signer.endpoint(), chain, chains, keys, runtime::nanoTime)
                        : RoomEpochs.open(signer.endpoint(), chain, chains, keys, runtime::nanoTime));
        RoomCodec codec = epochs.isEmpty()
                ? new PlainRoomCodec(id, client.sentIds()::contains, runtime)
                : new EncryptedRoomCodec(
                        epochs.get(),
                        signer,
                        replays.computeIfAbsent(id, first -> new ReplayGuard()),
                        sightings,
                        new SessionGaps((sender, frames) -> client.listener().onMissing(id, sender, frames)),
                        runtime);
        return new JoinedRoom(verified.room(), epochs, verified.revoked(), sightings, codec, verified.link(), client);
    }
}
