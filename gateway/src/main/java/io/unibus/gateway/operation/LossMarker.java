package io.unibus.gateway.operation;

import io.unibus.client.RoomMessage;
import io.unibus.gateway.session.ClientEvents;
import io.unibus.gateway.view.Item;
import io.unibus.protocol.RoomId;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Marks the message of a subscription that follows a loss in its history. The client reports a loss for the room, whichever reader
 * had it, so a message that directly follows the last one is not marked. One thread at a time marks; any may report.
 */
final class LossMarker implements ClientEvents.Watcher {
    private final RoomId watched;
    private final AtomicBoolean hasLost = new AtomicBoolean();
    private long lastPosition = -1;
    private boolean owesMark;

    LossMarker(RoomId watched) {
        this.watched = watched;
    }

    @Override
    public void expired(RoomId room) {
        if (room.equals(watched)) {
            hasLost.set(true);
        }
    }

    /** Notes the next message of the history, whether or not the program gets it. */
    void pass(RoomMessage message) {
        long position = message.position().orElseThrow();
        owesMark |= hasLost.getAndSet(false) && position > lastPosition + 1;
        lastPosition = position;
    }

    /** Returns the item of the last message, marked if there was a loss since the item before. */
    Item mark(Item item) {
        boolean isAfterLoss = owesMark;
        owesMark = false;
        return isAfterLoss ? new Item(item.value().with("after_loss", true), item.bytes()) : item;
    }
}
