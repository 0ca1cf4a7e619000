package io.unibus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationProof;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.Redemption;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.invitation.InvitationRules;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Values and requests for tests of stores: readable, and the same in every run. */
public final class StoreFixtures {
    public static final Instant NOW = Instant.parse("2026-11-21T08:50:00.123Z");
    public static final RoomPolicy ENCRYPTED = new RoomPolicy(true);
    public static final RoomPolicy OPEN = new RoomPolicy(false);

    private StoreFixtures() {}

    /** Returns the peer with this number. The order of peers as endpoints is that of their numbers. */
    public static Endpoint endpoint(int number) {
        return Endpoint.ofPublicKey(ByteBuffer.allocate(32).putInt(number).array());
    }

    /** Returns a sealed key whose bytes name its author and purpose. */
    public static SealedKey sealed(String text) {
        return SealedKey.of(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a key for each endpoint, all of which name {@code author}. */
    public static SortedMap<Endpoint, SealedKey> keysBy(String author, Collection<Endpoint> endpoints) {
        SortedMap<Endpoint, SealedKey> keys = new TreeMap<>();
        endpoints.forEach(endpoint -> keys.put(endpoint, sealed(author + " for " + endpoint)));
        return keys;
    }

    public static User member(Endpoint endpoint) {
        return User.active(endpoint, new Handle("member-" + endpoint), UserRole.MEMBER, NOW);
    }

    public static User admin(Endpoint endpoint) {
        return User.active(endpoint, new Handle("admin-" + endpoint), UserRole.ADMIN, NOW);
    }

    public static NewRoom encryptedRoom(RoomId id, Endpoint owner) {
        return newRoom(id, Subject.defaultFor(id), ENCRYPTED, owner, NOW);
    }

    public static NewRoom openRoom(RoomId id, Endpoint owner) {
        return newRoom(id, Subject.defaultFor(id), OPEN, owner, NOW);
    }

    public static NewRoom newRoom(RoomId id, Subject subject, RoomPolicy policy, Endpoint owner, Instant now) {
        SortedMap<Endpoint, SealedKey> keys = policy.encrypted() ? keysBy("creator", List.of(owner)) : new TreeMap<>();
        CreateRoomRequest request =
                new CreateRoomRequest(Optional.of(id), Optional.of(subject), policy, keys, Optional.empty());
        return done(NewRoom.decide(request, id, owner, now));
    }

    /** Returns an invitation that {@code state} allows. */
    public static RoomChange invitation(RoomState state, Endpoint endpoint, MemberRole role, Instant now) {
        Optional<SealedKey> key = state.room().policy().encrypted()
                ? Optional.of(sealed("invitation for " + endpoint))
                : Optional.empty();
        return done(state.invite(new InviteRequest(endpoint, role, state.room().epoch(), key), now));
    }

    /** Returns a rekey that {@code state} allows, with keys that name {@code author}. */
    public static RoomChange rekey(RoomState state, String author, Collection<Endpoint> remove, Instant now) {
        Map<Endpoint, SealedKey> keys = keysBy(author, state.members().keySet());
        keys.keySet().removeAll(remove);
        return done(state.rekey(new RekeyRequest(state.room().epoch().next(), keys, remove), now));
    }

    /** Creates a room with a history of an hour, and resizes it to two. */
    public static RoomState resizedRoom(Store store, RoomId id, Endpoint owner) {
        RoomPolicy policy = ENCRYPTED.withHistory(new HistoryPolicy(Duration.ofHours(1), 1 << 20));
        RoomState created =
                done(store.createRoom(LinkFixtures.linked(newRoom(id, Subject.defaultFor(id), policy, owner, NOW))));
        RoomChange resize =
                rekey(created, "a", List.of(), NOW).withLimits(new HistoryPolicy(Duration.ofHours(2), 2 << 20));
        return store.commit(LinkFixtures.linked(resize)).orElseThrow();
    }

    /** Creates a queue with a member, whom a link of version 4 then makes an owner. */
    public static RoomState queueAfterAPromotion(Store store, RoomId id, Endpoint owner, Endpoint member) {
        RoomPolicy policy = ENCRYPTED.withQueue(new HistoryPolicy(Duration.ofHours(1), 1 << 20));
        RoomState created =
                done(store.createRoom(LinkFixtures.linked(newRoom(id, Subject.defaultFor(id), policy, owner, NOW))));
        RoomState invited = store.commit(LinkFixtures.linked(invitation(created, member, MemberRole.MEMBER, NOW)))
                .orElseThrow();
        return store.commit(LinkFixtures.promoting(rekey(invited, "a", List.of(), NOW.plusSeconds(60)), member))
                .orElseThrow();
    }

    /** Returns the id of an invitation; ids are ordered like their numbers. */
    public static InvitationId invitationId(int number) {
        return new InvitationId("%064x".formatted(number));
    }

    /** Returns an unused invitation with ten uses, which expires as many hours after {@link #NOW} as its number. */
    public static RegisteredInvitation registered(int number, Optional<Endpoint> inviter) {
        InvitationTerms terms = new InvitationTerms(
                invitationId(number),
                Optional.of(new RoomId("team")),
                Optional.of(new Handle("Жанна")),
                UserRole.MEMBER,
                10,
                NOW.plusSeconds(3600L * number));
        return new RegisteredInvitation(terms, inviter, InvitationStatus.ACTIVE, NOW, List.of());
    }

    /** Adds an invitation unless its id is in use, and returns the one with that id. */
    public static RegisteredInvitation add(Store store, RegisteredInvitation invitation) {
        return done(store.changeInvitation(invitation.id(), found -> Outcome.done(found.orElse(invitation))));
    }

    /** Counts a use of an invitation that exists. */
    public static Outcome<RegisteredInvitation> redeem(Store store, int number, Endpoint joiner) {
        Redemption use = new Redemption(joiner, new InvitationProof("A".repeat(86) + "=="), NOW);
        return store.changeInvitation(invitationId(number), found -> InvitationRules.redeem(found.orElseThrow(), use));
    }

    /** Returns the value of an outcome; fails if it is a refusal. */
    public static <T> T done(Outcome<T> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<T>) outcome).value();
    }

    /** Returns the rejection of an outcome; fails if it is not a refusal. */
    public static Rejection refusal(Outcome<?> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Refused.class);
        return ((Outcome.Refused<?>) outcome).rejection();
    }
}
