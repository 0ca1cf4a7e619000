package io.unibus.node.control;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.MemberRights;

/**
 * A room on whose subjects a member may publish and subscribe.
 *
 * @param published the subject that members publish to
 * @param heard the subject that members subscribe to
 * @param mayPublish whether the rights of the member let it write to the room
 */
public record GrantedRoom(RoomId roomId, String published, String heard, boolean mayPublish) {
    /** The quotation marks and commas of four subjects. */
    private static final int SEPARATORS = 4 * 3;

    public static GrantedRoom of(MemberRoom room, MemberRights rights) {
        return new GrantedRoom(
                room.roomId(),
                BusSubjects.published(room.roomId(), room.subject(), room.policy()),
                BusSubjects.heard(room.roomId(), room.subject(), room.policy()),
                room.policy().isQueue() ? !rights.equals(MemberRights.READ) : rights.maySend());
    }

    /** Returns the length of this room's subjects in the permissions of a login, in characters. */
    int permissionLength() {
        return published.length() + heard.length() + 2 * requests().length() + SEPARATORS;
    }

    /** Returns the subject for requests between members, which each of them may publish and subscribe to. */
    public String requests() {
        return BusSubjects.requests(roomId);
    }

    /** Returns whether no other room can ever have one of these subjects. That holds with a history, whose subjects have the id. */
    boolean hasOwnSubjects() {
        return !published.equals(heard);
    }
}
