package io.unibus.client.internal.runtime;

import io.unibus.client.ClientException;
import io.unibus.client.ClientListener;
import io.unibus.client.MessageLoss;
import io.unibus.client.RefusedFrame;
import io.unibus.client.RoomInvitation;
import io.unibus.client.call.RefusedCall;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import java.util.Optional;

/** Passes events to a program's listener, and logs what that throws, so that it does not end a room or the client. */
public final class GuardedListener implements ClientListener {
    private final ClientListener listener;

    public GuardedListener(ClientListener listener) {
        this.listener = listener;
    }

    /** Returns whether a listener has an {@link #onInvitation} of its own, for which invitations must be verified. */
    public static boolean handlesInvitations(ClientListener listener) {
        if (listener instanceof GuardedListener guarded) {
            return handlesInvitations(guarded.listener);
        }
        try {
            return listener.getClass()
                            .getMethod("onInvitation", RoomInvitation.class)
                            .getDeclaringClass()
                    != ClientListener.class;
        } catch (NoSuchMethodException e) { // as in a native image without that entry
            return true;
        }
    }

    private static void tell(Runnable event) {
        ClientFailures.thrownBy(event).ifPresent(failure -> ClientLog.warn("the listener has failed", failure));
    }

    @Override
    public void onRefused(RefusedFrame frame) {
        tell(() -> listener.onRefused(frame));
    }

    @Override
    public void onCallRefused(RefusedCall call) {
        tell(() -> listener.onCallRefused(call));
    }

    @Override
    public void onMissing(RoomId room, Endpoint sender, long frames) {
        tell(() -> listener.onMissing(room, sender, frames));
    }

    @Override
    public void onLoss(MessageLoss loss) {
        tell(() -> listener.onLoss(loss));
    }

    @Override
    public void onHandlerFailed(RoomId room, Throwable failure) {
        tell(() -> listener.onHandlerFailed(room, failure));
    }

    @Override
    public void onRoomBroken(RoomId room, ClientException reason) {
        tell(() -> listener.onRoomBroken(room, reason));
    }

    @Override
    public void onRoomDenied(RoomId room) {
        tell(() -> listener.onRoomDenied(room));
    }

    @Override
    public void onRoomLeft(RoomId room) {
        tell(() -> listener.onRoomLeft(room));
    }

    @Override
    public void onMemberJoined(RoomId room, ChainMember member) {
        tell(() -> listener.onMemberJoined(room, member));
    }

    @Override
    public void onMemberRemoved(RoomId room, Endpoint member, Endpoint author) {
        tell(() -> listener.onMemberRemoved(room, member, author));
    }

    @Override
    public void onMemberRevoked(RoomId room, ChainMember member) {
        tell(() -> listener.onMemberRevoked(room, member));
    }

    @Override
    public void onRekeyDue(RoomId room) {
        tell(() -> listener.onRekeyDue(room));
    }

    @Override
    public void onFalseCheckpoint(RoomId room, Optional<Endpoint> author) {
        tell(() -> listener.onFalseCheckpoint(room, author));
    }

    @Override
    public void onInvitation(RoomInvitation invitation) {
        tell(() -> listener.onInvitation(invitation));
    }

    @Override
    public void onConnected(String server) {
        tell(() -> listener.onConnected(server));
    }

    @Override
    public void onDisconnected(String reason) {
        tell(() -> listener.onDisconnected(reason));
    }
}
