package io.unibus.protocol.chain;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.Optional;

/** A member according to the chain, with the role and name that an owner signed when adding the member. Immutable. */
public final class ChainMember {
    private final Endpoint endpoint;
    private final MemberRole role;
    private final Optional<MemberName> name;
    /**
     * The encoded field of the members digest. Cached, because each new link digests the whole list, and decoding the
     * endpoints would take most of that time.
     */
    private final byte[] digestField;

    public ChainMember(Endpoint endpoint, MemberRole role, Optional<MemberName> name) {
        this.endpoint = endpoint;
        this.role = role;
        this.name = name;
        byte[] key = endpoint.publicKey();
        this.digestField = new byte[2 + key.length + 1];
        digestField[1] = (byte) (key.length + 1);
        System.arraycopy(key, 0, digestField, 2, key.length);
        digestField[2 + key.length] = RoleCode.of(role);
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    public MemberRole role() {
        return role;
    }

    public boolean isOwner() {
        return role == MemberRole.OWNER;
    }

    /** Returns this member after its promotion. */
    ChainMember asOwner() {
        return new ChainMember(endpoint, MemberRole.OWNER, name());
    }

    /** Returns the name that the inviting owner chose. It is not verified, and two members can have the same. */
    public Optional<MemberName> name() {
        return name;
    }

    /** Adds the member's field of {@link ChainDigests#members}, with its length, to a digest. */
    void updateDigest(MessageDigest sha256) {
        sha256.update(digestField);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ChainMember that
                && endpoint.equals(that.endpoint)
                && role == that.role
                && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        return Objects.hash(endpoint, role, name);
    }

    @Override
    public String toString() {
        return role + " " + endpoint + name.map(text -> " (" + text + ")").orElse("");
    }
}
