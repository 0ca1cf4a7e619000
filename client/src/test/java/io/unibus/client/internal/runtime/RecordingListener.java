package io.unibus.client.internal.runtime;

import io.unibus.client.ClientException;
import io.unibus.client.ClientListener;
import io.unibus.client.MessageLoss;
import io.unibus.client.RefusedFrame;
import io.unibus.client.RoomInvitation;
import io.unibus.protocol.RoomId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the events of a client as short texts. Thread-safe. */
public final class RecordingListener implements ClientListener {
    public final List<String> events = new CopyOnWriteArrayList<>();
    public final List<Throwable> handlerFailures = new CopyOnWriteArrayList<>();

    /** Runs within each call. */
    public Runnable onEvent = () -> {};

    private void add(String event) {
        events.add(event);
        onEvent.run();
    }

    @Override
    public void onRefused(RefusedFrame frame) {
        add("refused " + frame.reason().name());
    }

    @Override
    public void onLoss(MessageLoss loss) {
        add("lost " + loss.frames() + " " + loss.cause());
    }

    @Override
    public void onHandlerFailed(RoomId room, Throwable failure) {
        handlerFailures.add(failure);
        add("failed " + room);
    }

    @Override
    public void onRoomBroken(RoomId room, ClientException reason) {
        add("broken " + room);
    }

    @Override
    public void onRoomDenied(RoomId room) {
        add("denied " + room);
    }

    @Override
    public void onRoomLeft(RoomId room) {
        add("left " + room);
    }

    @Override
    public void onInvitation(RoomInvitation invitation) {
        add("invited " + invitation.room());
    }

    @Override
    public void onConnected(String server) {
        add("connected " + server);
    }

    @Override
    public void onDisconnected(String reason) {
        add("disconnected " + reason);
    }
}
