package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.User;
import io.unibus.protocol.invitation.RegisteredInvitation;
import java.util.Arrays;
import java.util.Optional;

/** The sections of a snapshot, one for each kind of record, in their order. */
public enum SnapshotSection {
    USERS("users", "user", 1),
    ROOMS("rooms", "room", 1),
    MEMBERS("members", "member", 1),
    SEALED_KEYS("sealed_keys", "sealed_key", 1),
    LINKS("links", "link", 2),
    DELETED_ROOMS("deleted_rooms", "deleted_room", 3),
    INVITATIONS("invitations", "invitation", 5);

    private final String plural;
    private final String singular;
    private final long since;

    SnapshotSection(String plural, String singular, long since) {
        this.plural = plural;
        this.singular = singular;
        this.since = since;
    }

    /** Returns whether snapshots of a version have this section. */
    boolean isIn(long version) {
        return version >= since;
    }

    /**
     * Returns the section that a line belongs to, judging by its first bytes. Considers only sections that the given
     * version has.
     */
    static Optional<SnapshotSection> ofLine(byte[] line, long version) {
        return Arrays.stream(values())
                .filter(section -> section.isIn(version))
                .filter(section -> startsWith(line, "{\"" + section.singular + "\":"))
                .findFirst();
    }

    /** Returns the name of the only field in each line of this section. */
    String singular() {
        return singular;
    }

    SnapshotRecord fromJson(JsonObject json) {
        return switch (this) {
            case USERS -> new SnapshotRecord.OfUser(User.fromJson(json));
            case ROOMS -> SnapshotRecord.OfRoom.fromJson(json);
            case MEMBERS -> SnapshotRecord.OfMember.fromJson(json);
            case SEALED_KEYS -> new SnapshotRecord.OfKey(RoomKey.fromJson(json));
            case LINKS -> SnapshotRecord.OfLink.fromJson(json);
            case DELETED_ROOMS -> SnapshotRecord.OfDeletedRoom.fromJson(json);
            case INVITATIONS -> new SnapshotRecord.OfInvitation(RegisteredInvitation.fromJson(json));
        };
    }

    private static boolean startsWith(byte[] line, String start) {
        for (int i = 0; i < start.length(); i++) {
            if (i == line.length || line[i] != start.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the name of the section as it appears in manifests and messages. */
    @Override
    public String toString() {
        return plural;
    }
}
