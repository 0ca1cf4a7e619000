package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import java.util.Locale;
import java.util.Optional;

/**
 * One change of the allowlist, of a room or of its members, whoever made it. Changes that were committed together may
 * have the same revision. Immutable.
 *
 * @param revision the revision of the change in {@code source}
 * @param room the room, for a change of a room or of its members
 * @param endpoint the user or member, for a change of a user or of a member
 * @param epoch the epoch afterwards, for {@link Kind#ROOM_CREATED}, {@link Kind#ROOM_REKEYED} and {@link
 *     Kind#ROOM_FOUND}
 * @param role the role afterwards, for the kinds of which the description mentions a role
 */
public record StoreChange(
        ChangeSource source,
        long revision,
        Kind kind,
        Optional<RoomId> room,
        Optional<Endpoint> endpoint,
        Optional<Epoch> epoch,
        Optional<String> role) {

    /** The kind of a change. The names are stable. */
    public enum Kind {
        /** A room was created. A {@link #MEMBER_ADDED} for each of its first members follows. */
        ROOM_CREATED,
        /** A room was deleted. A {@link #MEMBER_REMOVED} for each of its last members precedes it. */
        ROOM_DELETED,
        /** A room has a new epoch. */
        ROOM_REKEYED,
        /** A room has another subject or policy. Unibus itself changes only the limits of its history. */
        ROOM_CHANGED,
        /** A room was written after the listener's position, but what changed is no longer known. */
        ROOM_FOUND,
        /** An endpoint became a member of a room, in a role. */
        MEMBER_ADDED,
        /** An endpoint is no longer a member of a room. */
        MEMBER_REMOVED,
        /** A member has another role. */
        MEMBER_ROLE_CHANGED,
        /** A user was added, in a role. */
        USER_ADDED,
        /** A user was revoked. */
        USER_REVOKED,
        /** A user has another role or handle, or was revoked and is active again. Has the role. */
        USER_CHANGED,
        /** The record of a user was removed. Unibus itself never does that. */
        USER_REMOVED,
        /**
         * A user was written after the listener's position and is active in a role, but what changed is no longer
         * known.
         */
        USER_FOUND;

        /** Parses the name of a kind. @throws MalformedException when it is not one */
        public static Kind parse(String text) {
            for (Kind value : values()) {
                if (value.toString().equals(text)) {
                    return value;
                }
            }
            throw new MalformedException("kind", "it is not a kind of change");
        }

        /** Returns the name of the kind, as it is used in logs, such as {@code room-created}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Returns a change of a room. */
    public static StoreChange ofRoom(
            ChangeSource source, long revision, Kind kind, RoomId room, Optional<Epoch> epoch) {
        return new StoreChange(source, revision, kind, Optional.of(room), Optional.empty(), epoch, Optional.empty());
    }

    /** Returns a change of a member. */
    public static StoreChange ofMember(
            ChangeSource source, long revision, Kind kind, RoomId room, Endpoint member, Optional<String> role) {
        return new StoreChange(source, revision, kind, Optional.of(room), Optional.of(member), Optional.empty(), role);
    }

    /** Returns a change of a user. */
    public static StoreChange ofUser(
            ChangeSource source, long revision, Kind kind, Endpoint user, Optional<String> role) {
        return new StoreChange(source, revision, kind, Optional.empty(), Optional.of(user), Optional.empty(), role);
    }
}
