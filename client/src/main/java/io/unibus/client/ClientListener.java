package io.unibus.client;

import io.unibus.client.call.RefusedCall;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import java.util.Optional;

/**
 * Receives the events of a client that no message handler sees, in their order, on a thread of its own. A method may block, use the
 * client, or close it. The client waits for a second, and then goes on while later events wait. Beyond 10,000 waiting events, it logs
 * further ones instead. What a method throws is logged. Methods that are not overridden write to the log of {@link UnibusClient}.
 */
public interface ClientListener {
    /** Writes all events to the log. */
    ClientListener LOGGING = new ClientListener() {};

    /** Called when the client has refused a frame. */
    default void onRefused(RefusedFrame frame) {
        ClientLog.warn("refused a frame in room {0} ({1}): {2}", frame.room(), frame.reason(), frame.detail());
    }

    /**
     * Called when frames of a sender are missing. In a room without history the bus was interrupted, this client was
     * too slow, or somebody has withheld them; in one with a history they were withheld, or too old to be kept. Called
     * each time that part of a history is read.
     *
     * @param frames the minimum number of missing frames
     */
    default void onMissing(RoomId room, Endpoint sender, long frames) {
        ClientLog.warn("{2} frames of {1} in room {0} are missing", room, sender, frames);
    }

    /**
     * Called when messages are lost for a reader: they expired before they were read, the history went back or was
     * damaged, or the handlers were too slow.
     */
    default void onLoss(MessageLoss loss) {
        ClientLog.warn("{0}", loss.detail());
    }

    /** Called when this client has refused a call to one of its services. */
    default void onCallRefused(RefusedCall call) {
        ClientLog.debug("refused a call of {1} in room {0} as {2}", call.room(), call.caller(), call.code());
    }

    /** Called when the handler of a message, a call or a job has thrown an exception. The log names a failed job in any case. */
    default void onHandlerFailed(RoomId room, Throwable failure) {
        ClientLog.warn("a handler of room " + room + " has failed", failure);
    }

    /**
     * Called when a room is no longer used, because its chain differs from what its owners signed, or cannot be
     * verified, or the node refused it. In the last case the client joins the room again when the node lists it: {@link
     * UnibusClient#onRoom} gets the new {@link BusRoom}, and {@link UnibusClient#room} returns it. Subscriptions of the
     * old one do not continue.
     *
     * <p>An encrypted room without a chain is reported once, with a {@link ProblemException} of the code {@code
     * link-does-not-match}. When an owner has adopted it, the client treats it like any other room.
     */
    default void onRoomBroken(RoomId room, ClientException reason) {
        ClientLog.warn("stopped using room {0}: {1}", room, reason.getMessage());
    }

    /**
     * Called when the bus has denied a room for ten seconds, although the nodes list this identity as a member. The client keeps
     * asking. Until it is granted the room, nothing arrives there and messages wait to be sent.
     */
    default void onRoomDenied(RoomId room) {
        ClientLog.warn(
                "the bus keeps denying room {0}, so its messages wait: this identity may be in more rooms than one connection"
                        + " can have. Leave some, or see the log of the node",
                room);
    }

    /** Called when this identity is no longer a member of a room, or that the room was deleted. */
    default void onRoomLeft(RoomId room) {
        ClientLog.warn(
                "room {0} was deleted, or this identity is no longer a member: its workers, services and subscriptions have ended."
                        + " Override ClientListener.onRoomLeft to stop the client, or to open another room",
                room);
    }

    /**
     * Called when an owner has added a member to an encrypted room. Like removals, joins are reported in the order of the
     * room's chain, from the time on at which this client opened the room, and not in step with messages.
     */
    default void onMemberJoined(RoomId room, ChainMember member) {
        ClientLog.debug("{1} has joined room {0}", room, member.endpoint());
    }

    /**
     * Called when a member has left an encrypted room, or was removed.
     *
     * @param author who has signed that: the member itself, or an owner
     */
    default void onMemberRemoved(RoomId room, Endpoint member, Endpoint author) {
        ClientLog.debug("{1} was removed from room {0} by {2}", room, member, author);
    }

    /**
     * Called when the node calls a member of an encrypted room revoked. Nobody has signed that, so a revoked owner stays, and
     * gets new keys, until another one calls {@link BusRoom#remove}. Any other member is removed by the next rekey. In a room
     * of more than 100 members, only owners are told at once.
     */
    default void onMemberRevoked(RoomId room, ChainMember member) {
        if (member.isOwner()) {
            ClientLog.warn(
                    "{1}, an owner of room {0}, is revoked: another owner must remove it", room, member.endpoint());
        } else {
            ClientLog.info("{1}, a member of room {0}, is revoked", room, member.endpoint());
        }
    }

    /**
     * Called when a room waits for a rekey, since somebody who has left or is revoked still has its key. Called once for each
     * key; for an owner only with {@link UnibusClientBuilder#manualRekeys}, or when its rekey has failed.
     */
    default void onRekeyDue(RoomId room) {
        ClientLog.info("room {0} waits for a rekey by an owner: somebody who has gone still has its key", room);
    }

    /**
     * Called when an invitation was not accepted automatically, because its signer is not among the accepted ones. Overriding it
     * has each invitation to an encrypted room verified, with one request.
     */
    default void onInvitation(RoomInvitation invitation) {
        ClientLog.info("an invitation to room {0} is waiting: join or leave the room", invitation.room());
    }

    /**
     * Called when a checkpoint differs from the log of its queue. This client replaces it with a right one.
     *
     * @param author the member that has signed it; empty if it has no valid signature, or only its manifest at the node differs
     */
    default void onFalseCheckpoint(RoomId room, Optional<Endpoint> author) {
        ClientLog.warn(
                "queue {0} has a false checkpoint by {1}: jobs can be lost or run again until its author is removed",
                room, author.map(Endpoint::nkey).orElse("a member or a node"));
    }

    /** Called when the client has connected to the bus, for the first time or again. */
    default void onConnected(String server) {
        ClientLog.debug("connected to {0}", server);
    }

    /** Called when the client has lost its connection to the bus. It reconnects by itself. */
    default void onDisconnected(String reason) {
        ClientLog.info("lost the connection to the bus, reconnecting: {0}", reason);
    }

    /**
     * Called when the client ends for good, as when its user is revoked. It is not called after {@link UnibusClient#close}, or if {@link
     * UnibusClient#run} throws the reason.
     */
    default void onEnded(ClientException reason) {
        ClientLog.warn("the client has ended, and does not connect again: {0}", reason.getMessage());
    }
}
