package io.unibus.gateway.session;

import io.unibus.client.ClientException;
import io.unibus.client.ClientListener;
import io.unibus.client.MessageLoss;
import io.unibus.client.RefusedFrame;
import io.unibus.client.RoomInvitation;
import io.unibus.client.RoomRef;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/** Logs the events of the client, and passes them to those who listen. Thread-safe. */
public final class ClientEvents implements ClientListener {
    /** The user of events. Its methods must not block. */
    public interface Watcher {
        default void event(JsonMap event) {}

        /** Handles that a room can no longer be used. */
        default void roomEnded(RoomId room, GatewayException reason) {}

        /** Handles that the client has dropped messages of a room without history. */
        default void overrun(RoomId room) {}
    }

    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isDisconnected = new AtomicBoolean();

    /** Adds a watcher, and returns the action that removes it. */
    public Runnable watch(Watcher watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    private void tell(String kind, JsonMap fields) {
        JsonMap event = Json.object().with("kind", kind).withAll(fields);
        watchers.forEach(watcher -> watcher.event(event));
    }

    private static JsonMap in(RoomId room) {
        return Json.object().with("room_id", room.value());
    }

    public void onRoomJoined(RoomRef room) {
        tell("room-joined", JsonViews.room(room));
    }

    @Override
    public void onRefused(RefusedFrame frame) {
        LOGGING.onRefused(frame);
        tell(
                "refused",
                in(frame.room())
                        .with("reason", frame.reason().toString())
                        .withOptional("claimed_sender", frame.claimedSender().map(Endpoint::nkey))
                        .with("detail", frame.detail()));
    }

    @Override
    public void onMissing(RoomId room, Endpoint sender, long frames) {
        LOGGING.onMissing(room, sender, frames);
        tell("missing", in(room).with("sender", sender.nkey()).with("frames", frames));
    }

    @Override
    public void onLoss(MessageLoss loss) {
        LOGGING.onLoss(loss);
        tell(
                "loss",
                in(loss.room())
                        .with("cause", JsonViews.word(loss.cause()))
                        .with("frames", loss.frames())
                        .with("detail", loss.detail()));
        if (loss.cause() == MessageLoss.Cause.TOO_SLOW) {
            watchers.forEach(watcher -> watcher.overrun(loss.room()));
        }
    }

    @Override
    public void onHandlerFailed(RoomId room, Throwable failure) {
        LOGGING.onHandlerFailed(room, failure);
        tell("handler-failed", in(room).with("detail", failure.toString()));
    }

    @Override
    public void onRoomBroken(RoomId room, ClientException reason) {
        LOGGING.onRoomBroken(room, reason);
        GatewayException error = GatewayException.of(reason);
        watchers.forEach(watcher -> watcher.roomEnded(room, error));
        tell("room-broken", in(room).with("error", error.toJson()));
    }

    @Override
    public void onRoomDenied(RoomId room) {
        LOGGING.onRoomDenied(room);
        tell("room-denied", in(room));
    }

    @Override
    public void onRoomLeft(RoomId room) {
        GatewayException error = new GatewayException(
                "removed", "you are not a member of room " + room + " any more, or it was deleted");
        watchers.forEach(watcher -> watcher.roomEnded(room, error));
        tell("room-left", in(room));
    }

    @Override
    public void onMemberJoined(RoomId room, ChainMember member) {
        tell("member-joined", in(room).withAll(JsonViews.member(member)));
    }

    @Override
    public void onMemberRemoved(RoomId room, Endpoint member, Endpoint author) {
        tell("member-removed", in(room).with("endpoint", member.nkey()).with("author", author.nkey()));
    }

    @Override
    public void onMemberRevoked(RoomId room, ChainMember member) {
        LOGGING.onMemberRevoked(room, member);
        tell("member-revoked", in(room).withAll(JsonViews.markRevoked(JsonViews.member(member), true)));
    }

    @Override
    public void onFalseCheckpoint(RoomId room, Optional<Endpoint> author) {
        LOGGING.onFalseCheckpoint(room, author);
        tell("false-checkpoint", in(room).withOptional("author", author.map(Endpoint::nkey)));
    }

    @Override
    public void onRekeyDue(RoomId room) {
        LOGGING.onRekeyDue(room);
        tell("rekey-due", in(room));
    }

    @Override
    public void onInvitation(RoomInvitation invitation) {
        tell("invitation", JsonViews.invitation(invitation));
    }

    @Override
    public void onConnected(String server) {
        if (isDisconnected.getAndSet(false)) {
            GatewayException.LOG.log(System.Logger.Level.INFO, "connected to the bus again");
        }
        tell("connected", Json.object().with("server", server));
    }

    @Override
    public void onDisconnected(String reason) {
        isDisconnected.set(true);
        LOGGING.onDisconnected(reason);
        tell("disconnected", Json.object().with("reason", reason));
    }
}
