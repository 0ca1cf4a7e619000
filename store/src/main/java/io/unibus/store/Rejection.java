package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainHead;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** The reason for a refused request, with what it is about. */
public sealed interface Rejection {
    RejectionCode type();

    /** Returns the stable word for programs; it never changes. */
    default String code() {
        return type().code();
    }

    /** Returns a sentence for people, which may change. */
    String detail();

    record RoomNotFound(RoomId room) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.ROOM_NOT_FOUND;
        }

        @Override
        public String detail() {
            return "Room " + room + " does not exist, or you are not a member of it.";
        }
    }

    record MemberNotFound(Endpoint endpoint) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.MEMBER_NOT_FOUND;
        }

        @Override
        public String detail() {
            return "There is no member " + endpoint + ", or you may not read its data.";
        }
    }

    record KeyNotFound(Endpoint endpoint) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.KEY_NOT_FOUND;
        }

        @Override
        public String detail() {
            return "There is no sealed key of that room and epoch for " + endpoint + ", or you may not read it.";
        }
    }

    record UserNotFound(Endpoint endpoint) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.USER_NOT_FOUND;
        }

        @Override
        public String detail() {
            return "There is no user " + endpoint + " on the allowlist.";
        }
    }

    record NodeNotFound(String name) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.NODE_NOT_FOUND;
        }

        @Override
        public String detail() {
            return "The cluster has no node " + name + "; `unibus status` lists its nodes.";
        }
    }

    record NodeAlive(String name) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.NODE_ALIVE;
        }

        @Override
        public String detail() {
            return "Node " + name
                    + " is alive; only a node that is gone for good can be removed: stop it, and try again a few"
                    + " seconds later.";
        }
    }

    record SubjectTaken(Subject subject) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.SUBJECT_TAKEN;
        }

        @Override
        public String detail() {
            return "Another room has the subject " + subject + "; choose another.";
        }
    }

    record RoomExists(RoomId room) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.ROOM_EXISTS;
        }

        @Override
        public String detail() {
            return "The room id " + room + " is in use, or was used before: leave room_id out or choose another.";
        }
    }

    /** Returned to everybody who knows the id, so that members learn that their room was deleted. */
    record RoomDeleted(RoomId room) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.ROOM_DELETED;
        }

        @Override
        public String detail() {
            return "Room " + room + " was deleted by an owner or an admin.";
        }
    }

    record MemberExists(Endpoint endpoint) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.MEMBER_EXISTS;
        }

        @Override
        public String detail() {
            return endpoint + " is a member of this room already.";
        }
    }

    record RoomFull(RoomId room) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.ROOM_FULL;
        }

        @Override
        public String detail() {
            return "Room " + room + " has " + RoomState.MAX_MEMBERS
                    + " members, the maximum: remove a member first, or use another room.";
        }
    }

    /** @param current the room's epoch at the moment of the refusal */
    record EpochConflict(Epoch current) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.EPOCH_CONFLICT;
        }

        @Override
        public String detail() {
            return "The room is at epoch " + current + ": read the room again before you retry.";
        }
    }

    /**
     * The sealed keys are not for exactly the members.
     *
     * @param missing the members for whom there is no key
     * @param extra the endpoints with a key who would not be members
     */
    record KeysDoNotCoverMembers(SortedSet<Endpoint> missing, SortedSet<Endpoint> extra) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.KEYS_DO_NOT_COVER_MEMBERS;
        }

        @Override
        public String detail() {
            return "The sealed keys must be for exactly the members: " + missing.size() + " missing, " + extra.size()
                    + " too many. An encrypted room needs one for each member, other rooms none.";
        }
    }

    /** @param head the last link of the room's chain at the moment of the refusal */
    record ChainConflict(ChainHead head) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.CHAIN_CONFLICT;
        }

        @Override
        public String detail() {
            return "The link does not follow link " + head.number()
                    + ", the last one of the room: read the links again before you retry.";
        }
    }

    /**
     * The link contradicts the request or breaks a rule of the chain.
     *
     * @param reason a stable word: the broken rule, or the contradicting field
     * @param why a sentence for people
     */
    record LinkDoesNotMatch(String reason, String why) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.LINK_DOES_NOT_MATCH;
        }

        @Override
        public String detail() {
            return why;
        }
    }

    /**
     * The histories of all rooms would take too much space.
     *
     * @param used the bytes that the histories of all rooms may take already
     * @param asked the bytes that this history may take
     * @param limit the bytes that all histories may take together
     */
    record HistoryFull(long used, long asked, long limit) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.HISTORY_FULL;
        }

        @Override
        public String detail() {
            return "The histories of all rooms are limited to " + limit + " bytes, of which " + used
                    + " are in use, but this one needs " + asked
                    + ": delete rooms with history, or ask the node's operator to raise --history-max-bytes or, if the"
                    + " disk is nearly full, to free space on it and restart the node.";
        }
    }

    /** Returned when a history that shares a stream would grow beyond what such a stream can hold for one room. */
    record SharedHistoryTooLarge(long limit) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.HISTORY_FULL;
        }

        @Override
        public String detail() {
            return "This history shares a stream with others, and so can have at most " + limit
                    + " bytes. For more, create a new room of that size, which gets a stream of its own.";
        }
    }

    record SharedHistoriesFull(long used, long limit) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.HISTORY_FULL;
        }

        @Override
        public String detail() {
            return "The shared histories take " + used + " of their " + limit
                    + " bytes, and the rest is kept for existing rooms: delete rooms with history, or ask the node's operator"
                    + " to raise --shared-history-max-bytes. If the node's disk is the limit, delete stored files or enlarge the disk.";
        }
    }

    /**
     * @param option the option of the node that sets the limit
     * @param needed the number of rooms, or of bytes, that the user would have
     * @param successor the owner to whom a room would pass; empty if the caller wants to create one
     */
    record UserLimit(String option, long limit, long needed, Optional<Endpoint> successor) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.USER_LIMIT;
        }

        @Override
        public String detail() {
            String excess = successor
                    .map(owner -> "this room would pass to " + owner + ", who would need " + needed
                            + " for inherited rooms: delete the room instead")
                    .orElse("with this room you would need " + needed + ": delete some of your rooms");
            return "The node's " + option + " is " + limit + ", and " + excess
                    + ", or ask the operator to raise the limit.";
        }
    }

    /** Returned when the rooms of all guests would reserve more than their share of the budget. */
    record GuestLimit(long limit, long needed) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.USER_LIMIT;
        }

        @Override
        public String detail() {
            return "All guests together may reserve " + limit + " bytes, and with this room they would need " + needed
                    + ", counting the rooms of revoked users: choose a smaller size, or ask a user who is no guest to create it.";
        }
    }

    /** Returned while rooms are limited for each user, and a room would pass to an owner who is no user. */
    record SuccessorUnknown(Endpoint successor) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.USER_LIMIT;
        }

        @Override
        public String detail() {
            return "The room would pass to " + successor + ", who is no user, and so escape the node's"
                    + " --user-max-rooms and --user-max-history-bytes: remove that owner first, or delete the room.";
        }
    }

    record TooManyChanges(long limit) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.TOO_MANY_CHANGES;
        }

        @Override
        public String detail() {
            return "You have requested more changes within a minute than the node's --user-max-changes, which is "
                    + limit + "; nothing was written: try again in a minute.";
        }
    }

    /** @param feature what waits for the nodes, such as {@code queues} */
    record NodesOutdated(String feature, List<String> nodes) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.NODES_OUTDATED;
        }

        @Override
        public String detail() {
            return "These nodes are not known to support " + feature + ": " + String.join(", ", nodes)
                    + ". Upgrade and start them, or remove them from the cluster.";
        }
    }

    record RoomWithoutHistory(RoomId room) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.ROOM_WITHOUT_HISTORY;
        }

        @Override
        public String detail() {
            return "Room " + room + " has no history; a history can only be chosen when a room is created.";
        }
    }

    record RoomNotQueue(RoomId room) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.ROOM_NOT_QUEUE;
        }

        @Override
        public String detail() {
            return "Room " + room + " is not a queue; a room becomes one only when it is created.";
        }
    }

    record CheckpointNotFound(long position) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.CHECKPOINT_NOT_FOUND;
        }

        @Override
        public String detail() {
            return "The queue has no such checkpoint or part at position " + position + "; list its checkpoints again.";
        }
    }

    record CheckpointStale(long position) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.CHECKPOINT_STALE;
        }

        @Override
        public String detail() {
            return "The log does not have the frame that the checkpoint names at position " + position
                    + "; read the queue again from its newest checkpoint.";
        }
    }

    record UploadDropped() implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.UPLOAD_DROPPED;
        }

        @Override
        public String detail() {
            return "The earlier parts of this upload are missing, or were dropped; begin a new upload.";
        }
    }

    record RekeyRequired(RoomId room) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.REKEY_REQUIRED;
        }

        @Override
        public String detail() {
            return "A member has left room " + room + " since its last rekey: rekey it before you invite anyone.";
        }
    }

    record RoomNotEncrypted(RoomId room) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.ROOM_NOT_ENCRYPTED;
        }

        @Override
        public String detail() {
            return "Room " + room + " is not encrypted and has no keys.";
        }
    }

    record LastOwner(Endpoint endpoint) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.LAST_OWNER;
        }

        @Override
        public String detail() {
            return endpoint + " is the last owner of this room and cannot leave it; invite another owner first.";
        }
    }

    record UserExists(Endpoint endpoint) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.USER_EXISTS;
        }

        @Override
        public String detail() {
            return endpoint + " is on the allowlist already, active or revoked.";
        }
    }

    /** @param holder who has the handle */
    record HandleTaken(Handle handle, Endpoint holder) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.HANDLE_TAKEN;
        }

        @Override
        public String detail() {
            return "User " + holder + " has the handle " + handle
                    + " already (case is ignored): choose another, or rename that user first.";
        }
    }

    record CallerUnknown(Endpoint endpoint) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.CALLER_UNKNOWN;
        }

        @Override
        public String detail() {
            return "Endpoint " + endpoint
                    + " is not on the allowlist. To join, pass an invitation of `unibus invite` to `unibus join`. To keep"
                    + " this identity, let an admin or the node's host run `unibus user add " + endpoint
                    + " --handle NAME`.";
        }
    }

    record CallerRevoked(Endpoint endpoint) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.CALLER_REVOKED;
        }

        @Override
        public String detail() {
            return new UserRevoked(endpoint).detail();
        }
    }

    record UserRevoked(Endpoint endpoint) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.USER_REVOKED;
        }

        @Override
        public String detail() {
            return endpoint + " was revoked, which is final; use a new identity.";
        }
    }

    record LastAdmin(Endpoint endpoint) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.LAST_ADMIN;
        }

        @Override
        public String detail() {
            return endpoint + " is the last active admin and cannot be revoked; add another admin first.";
        }
    }

    record OwnerOnly(RoomId room) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.OWNER_ONLY;
        }

        @Override
        public String detail() {
            return "Only an owner of room " + room + " may do this.";
        }
    }

    record RightMissing(RoomId room, String right) implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.RIGHT_MISSING;
        }

        @Override
        public String detail() {
            return "This needs the right " + right + " in room " + room
                    + ". An owner grants it with `unibus room allow`.";
        }
    }

    record AdminOnly() implements Rejection {
        @Override
        public RejectionCode type() {
            return RejectionCode.ADMIN_ONLY;
        }

        @Override
        public String detail() {
            return "Only an active admin may do this; create the first one on the node's host with `unibus user"
                    + " add --admin`.";
        }
    }

    /** A refusal that concerns an invitation. */
    record OfInvitation(RejectionCode type, String detail) implements Rejection {}

    /** Returned for a request about a stored file. */
    record OfFile(RejectionCode type, String detail) implements Rejection {}
}
