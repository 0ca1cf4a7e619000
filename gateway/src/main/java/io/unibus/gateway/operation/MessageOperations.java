package io.unibus.gateway.operation;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.MessageHistory;
import io.unibus.client.Receipt;
import io.unibus.client.RoomMessage;
import io.unibus.client.RoomSubscription;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.ClientEvents;
import io.unibus.gateway.session.ItemWindow;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.message.JobRecordCodec;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The methods for the messages of a room, without the records of its jobs. No subscription ever blocks the room's thread, which all
 * of them share.
 */
final class MessageOperations {
    private MessageOperations() {}

    static void publish(OpenRequest request, JsonMap params) {
        Content content = Content.required(params);
        request.answerWith(request.room(params).publish(content.type(), content.bytes()), MessageOperations::receipt);
    }

    private static JsonMap receipt(Receipt receipt) {
        JsonMap fields = Json.object().with("stored", receipt.isStored());
        return receipt.isStored() ? fields.with("position", receipt.position().getAsLong()) : fields;
    }

    static void subscribe(OpenRequest request, JsonMap params) {
        From start = Params.start(params, From.now());
        BusRoom room = request.roomUntilItEnds(params);
        if (room.info().policy().history().isPresent()) {
            Optional<Runnable> free = params.text("saved")
                    .map(name -> request.gateway().savedPositions().reserve(room.id(), name, request::isEnded));
            Runnable open;
            try {
                tellStart(request, params, () -> startPosition(room, start));
                open = new HistorySubscription(request, room, params).follow(start);
            } finally {
                free.ifPresent(request::onEnd); // after the subscription has saved its position
            }
            open.run();
        } else {
            failWhenOverrun(request, room.id());
            RoomSubscription subscription = room.subscribe(
                    start, message -> request.items().offerOrFail(JsonViews.message(room.subject(), message)));
            request.onEnd(subscription::close);
            request.items().open();
        }
    }

    /** Tells where a reader resumes if it loses the stream before the first message. A saved position may not exist yet. */
    private static void tellStart(OpenRequest request, JsonMap params, LongSupplier position) {
        request.session()
                .outlet()
                .beginsAfter(() -> params.text("after").orElseGet(() -> Long.toString(position.getAsLong())));
    }

    private static long startPosition(BusRoom room, From start) {
        try (MessageHistory history = room.history(start)) {
            return history.startPosition();
        }
    }

    private static void failWhenOverrun(OpenRequest request, RoomId watched) {
        request.watch(new ClientEvents.Watcher() {
            @Override
            public void overrun(RoomId room) {
                if (room.equals(watched)) {
                    request.fail(ItemWindow.tooSlow());
                }
            }
        });
    }

    static void history(OpenRequest request, JsonMap params) {
        From start = Params.start(params, From.beginning());
        long left = Params.count(params, "limit", Integer.MAX_VALUE)
                .map(Integer::longValue)
                .orElse(Long.MAX_VALUE);
        BusRoom room = request.room(params);
        try (MessageHistory history = room.history(start)) {
            tellStart(request, params, history::startPosition);
            request.items().open();
            for (RoomMessage message : history) {
                if (!JobRecordCodec.isRecord(message.type())
                        && request.items().put(JsonViews.message(room.subject(), message))) {
                    left--;
                }
                if (left == 0 || request.isEnded()) {
                    break;
                }
            }
            request.succeed(Json.object());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw GatewayException.closed();
        }
    }
}
