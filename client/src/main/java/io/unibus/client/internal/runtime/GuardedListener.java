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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Passes events to a program's listener through {@link ClientRuntime#tell}, and logs what that throws. So the listener cannot end
 * a room or the client, and holds them up for a second at most.
 */
public final class GuardedListener implements ClientListener {
    private final ClientListener listener;
    private final ClientRuntime runtime;
    private final AtomicBoolean hasOverflowed = new AtomicBoolean();

    public GuardedListener(ClientListener listener, ClientRuntime runtime) {
        this.listener = listener;
        this.runtime = runtime;
    }

    /** Returns whether a listener has an {@link #onInvitation} of its own, for which invitations must be verified. */
    public static boolean handlesInvitations(ClientListener listener) {
        return overrides(listener, "onInvitation", RoomInvitation.class);
    }

    /** Returns whether a listener has an {@link #onHandlerFailed} of its own, which replaces the stack trace in the log. */
    public static boolean handlesFailures(ClientListener listener) {
        return overrides(listener, "onHandlerFailed", RoomId.class, Throwable.class);
    }

    private static boolean overrides(ClientListener listener, String method, Class<?>... parameters) {
        if (listener instanceof GuardedListener guarded) {
            return overrides(guarded.listener, method, parameters);
        }
        try {
            return listener.getClass().getMethod(method, parameters).getDeclaringClass() != ClientListener.class;
        } catch (NoSuchMethodException e) { // as in a native image without that entry
            return true;
        }
    }

    private void tell(Consumer<ClientListener> event) {
        Runnable call = () -> ClientFailures.thrownBy(() -> event.accept(listener))
                .ifPresent(failure -> ClientLog.warn("the listener has failed", failure));
        if (!runtime.tell(call, () -> event.accept(LOGGING))) {
            if (!hasOverflowed.getAndSet(true)) {
                ClientLog.warn(
                        "the listener is {0} events behind, so further ones are only logged until it returns: bound its waits",
                        ListenerThread.MAX_EVENTS);
            }
            event.accept(LOGGING);
        }
    }

    @Override
    public void onRefused(RefusedFrame frame) {
        tell(told -> told.onRefused(frame));
    }

    @Override
    public void onCallRefused(RefusedCall call) {
        tell(told -> told.onCallRefused(call));
    }

    @Override
    public void onMissing(RoomId room, Endpoint sender, long frames) {
        tell(told -> told.onMissing(room, sender, frames));
    }

    @Override
    public void onLoss(MessageLoss loss) {
        tell(told -> told.onLoss(loss));
    }

    @Override
    public void onHandlerFailed(RoomId room, Throwable failure) {
        tell(told -> told.onHandlerFailed(room, failure));
    }

    @Override
    public void onRoomBroken(RoomId room, ClientException reason) {
        tell(told -> told.onRoomBroken(room, reason));
    }

    @Override
    public void onRoomDenied(RoomId room) {
        tell(told -> told.onRoomDenied(room));
    }

    @Override
    public void onRoomLeft(RoomId room) {
        tell(told -> told.onRoomLeft(room));
    }

    @Override
    public void onMemberJoined(RoomId room, ChainMember member) {
        tell(told -> told.onMemberJoined(room, member));
    }

    @Override
    public void onMemberRemoved(RoomId room, Endpoint member, Endpoint author) {
        tell(told -> told.onMemberRemoved(room, member, author));
    }

    @Override
    public void onMemberRevoked(RoomId room, ChainMember member) {
        tell(told -> told.onMemberRevoked(room, member));
    }

    @Override
    public void onRekeyDue(RoomId room) {
        tell(told -> told.onRekeyDue(room));
    }

    @Override
    public void onFalseCheckpoint(RoomId room, Optional<Endpoint> author) {
        tell(told -> told.onFalseCheckpoint(room, author));
    }

    @Override
    public void onInvitation(RoomInvitation invitation) {
        tell(told -> told.onInvitation(invitation));
    }

    @Override
    public void onConnected(String server) {
        tell(told -> told.onConnected(server));
    }

    @Override
    public void onDisconnected(String reason) {
        tell(told -> told.onDisconnected(reason));
    }

    @Override
    public void onEnded(ClientException reason) {
        tell(told -> told.onEnded(reason));
    }
}
