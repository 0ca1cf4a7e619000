package io.unibus.client.invitation;

import io.unibus.protocol.Handle;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.invitation.InvitationTerms;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Describes an invitation string to be made: by default for one use within 24 hours, and to no room. Immutable. */
public final class InvitationRequest {
    private static final Duration SHORTEST_LIFE = Duration.ofSeconds(2);
    private static final Duration LONGEST_LIFE = Duration.ofDays(365);

    private final MemberName name;
    private final Optional<RoomId> room;
    private final UserRole role;
    private final int uses;
    private final Duration lifetime;
    private final List<URI> urls;
    private final List<X509Certificate> authorities;
    private final Optional<MemberRights> may;
    private final boolean isForGuests;

    private InvitationRequest(
            MemberName name,
            Optional<RoomId> room,
            UserRole role,
            int uses,
            Duration lifetime,
            List<URI> urls,
            List<X509Certificate> authorities,
            Optional<MemberRights> may,
            boolean isForGuests) {
        this.may = may;
        this.isForGuests = isForGuests;
        this.name = name;
        this.room = room;
        this.role = role;
        this.uses = uses;
        this.lifetime = lifetime;
        this.urls = List.copyOf(urls);
        this.authorities = List.copyOf(authorities);
    }

    /**
     * Returns a request for somebody with a name: the one that the inviter signs in a room, and the handle of a new user.
     *
     * @throws MalformedException when it is no {@link MemberName}
     */
    public static InvitationRequest named(String name) {
        return new InvitationRequest(
                MemberName.of(name),
                Optional.empty(),
                UserRole.MEMBER,
                1,
                Duration.ofDays(1),
                List.of(),
                List.of(),
                Optional.empty(),
                false);
    }

    /** Makes joiners members of a room. */
    public InvitationRequest toRoom(RoomId id) {
        return new InvitationRequest(name, Optional.of(id), role, uses, lifetime, urls, authorities, may, isForGuests);
    }

    /** Gives joiners these rights in the room, in place of its default; see {@link io.unibus.client.Rooms#allow}. */
    public InvitationRequest may(MemberRights rights) {
        return new InvitationRequest(
                name, room, role, uses, lifetime, urls, authorities, Optional.of(rights), isForGuests);
    }

    /** Returns the rights of joiners; empty for the room's default. */
    public Optional<MemberRights> may() {
        return may;
    }

    /** Admits only new users, whom the nodes revoke at the end of the {@link #lifetime()}. For admins. */
    public InvitationRequest forGuests() {
        return new InvitationRequest(name, room, role, uses, lifetime, urls, authorities, may, true);
    }

    public boolean isForGuests() {
        return isForGuests;
    }

    /** Makes joiners admins of the bus. */
    public InvitationRequest asAdmin() {
        return new InvitationRequest(name, room, UserRole.ADMIN, uses, lifetime, urls, authorities, may, isForGuests);
    }

    /** Sets the number of endpoints that may join, from 1 to 100. */
    public InvitationRequest uses(int count) {
        if (count < 1 || count > InvitationTerms.MOST_USES) {
            throw new MalformedException(
                    "invitation", "it has 1 to " + InvitationTerms.MOST_USES + " uses, not " + count);
        }
        return new InvitationRequest(name, room, role, count, lifetime, urls, authorities, may, isForGuests);
    }

    /** Returns the number of endpoints that may join. */
    public int uses() {
        return uses;
    }

    /** Sets the time within which joiners must have been admitted, from 2 seconds to 365 days. */
    public InvitationRequest lifetime(Duration time) {
        if (time.compareTo(SHORTEST_LIFE) < 0 || time.compareTo(LONGEST_LIFE) > 0) {
            throw new MalformedException("invitation", "it expires after 2 seconds to 365 days");
        }
        return new InvitationRequest(name, room, role, uses, time, urls, authorities, may, isForGuests);
    }

    /** Returns the time within which joiners must have been admitted. */
    public Duration lifetime() {
        return lifetime;
    }

    /** Names the URLs for joiners, such as a proxy's. By default they are the inviter's, and those of the other nodes. */
    public InvitationRequest urls(List<URI> forJoiners) {
        return new InvitationRequest(name, room, role, uses, lifetime, forJoiners, authorities, may, isForGuests);
    }

    /** Returns the URLs for joiners; empty for the default. */
    public List<URI> urls() {
        return urls;
    }

    /**
     * Names the authorities of which joiners pin the one that has signed the server's certificate. By default they are the
     * inviter's; with {@link #urls(List)}, those of the joiner's platform, unless that server sends the inviter's.
     */
    public InvitationRequest authorities(List<X509Certificate> forJoiners) {
        return new InvitationRequest(name, room, role, uses, lifetime, urls, forJoiners, may, isForGuests);
    }

    /** Returns the authorities for joiners; empty for the default. */
    public List<X509Certificate> authorities() {
        return authorities;
    }

    /** Returns the joiner's name in the room. */
    public MemberName name() {
        return name;
    }

    /** Returns the name as the handle of a new user, with a hyphen for whatever a handle cannot have. */
    public Handle handle() {
        String text = name.value().replaceFirst("^[^\\p{L}\\p{N}]+", "").replaceAll("[^\\p{L}\\p{M}\\p{N}._@+-]+", "-");
        return new Handle(text.isEmpty() ? "user" : text);
    }

    /** Returns the room; empty for an invitation to the bus alone. */
    public Optional<RoomId> room() {
        return room;
    }

    /** Returns the role of joiners on the bus. */
    public UserRole role() {
        return role;
    }
}
