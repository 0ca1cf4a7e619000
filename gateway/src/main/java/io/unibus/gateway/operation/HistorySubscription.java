package io.unibus.gateway.operation;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.MessageLoss;
import io.unibus.client.RoomMessage;
import io.unibus.client.SavedReaderException;
import io.unibus.client.reading.ManualSubscription;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.Item;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.message.JobRecordCodec;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Turns the messages and losses of a history into the items of one subscription. The room calls its handlers one at a time. */
final class HistorySubscription {
    /** The time for which the error of a loss waits for confirmations. Without them, the next reader comes to that loss again. */
    private static final int CONFIRMATION_SECONDS = 60;

    private final OpenRequest request;
    private final BusRoom room;
    private final Optional<String> saved;
    private final boolean wantsLossItems;
    private final Confirmations confirmations = new Confirmations();
    private boolean isAfterLoss;
    private boolean isEnding;

    HistorySubscription(OpenRequest request, BusRoom room, JsonMap params) {
        this.request = request;
        this.room = room;
        this.saved = params.text("saved");
        this.wantsLossItems = params.bool("loss_items").orElse(false);
    }

    /** Subscribes until the request ends, and returns the action that opens the stream. No loss is passed before that. */
    Runnable follow(From start) {
        ManualSubscription subscription = room.subscribeManually(start, this::pass, this::lose);
        request.onEnd(subscription::close);
        request.items().connect(confirmations::acknowledge, subscription::resume);
        return () -> {
            request.items().open();
            confirmations.connect(subscription::confirm);
        };
    }

    private boolean pass(RoomMessage message) {
        if (isEnding) {
            return false;
        }
        if (JobRecordCodec.isRecord(message.type())) {
            confirmations.skip();
            return true;
        }
        try {
            Item item = JsonViews.message(room.subject(), message);
            boolean isMarked = isAfterLoss;
            isAfterLoss = false;
            return offer(isMarked ? new Item(item.value().with("after_loss", true), item.bytes()) : item);
        } catch (RuntimeException e) { // it would end the client, which all programs share
            isEnding = true;
            request.fail(GatewayException.of(e));
            return false;
        }
    }

    private boolean offer(Item item) {
        confirmations.addItem();
        return request.items().offer(item);
    }

    private boolean lose(MessageLoss loss) {
        if (isEnding) {
            return false;
        }
        isAfterLoss |= loss.cause() != MessageLoss.Cause.ROLLED_BACK;
        if (saved.isEmpty()) {
            confirmations.skip();
            return true;
        }
        String detail = new SavedReaderException(saved.get(), loss).getMessage();
        if (wantsLossItems) {
            return offer(standIn(detail));
        }
        isEnding = true;
        CompletableFuture<Boolean> passed = confirmations.skipLast();
        var unused = passed.completeOnTimeout(false, CONFIRMATION_SECONDS, TimeUnit.SECONDS)
                .thenRun(() -> request.fail(new GatewayException("messages-lost", detail)));
        return false;
    }

    /** Returns an empty message that stands for the lost ones. */
    private Item standIn(String detail) {
        return new Item(
                Json.object()
                        .with("room_id", room.id().value())
                        .with("subject", room.subject().value())
                        .with("id", "")
                        .with("mine", false)
                        .with("sent_at", Instant.EPOCH.toString())
                        .with("replay", true)
                        .with("type", "text/plain")
                        .with("text", "")
                        .with("loss", detail),
                0);
    }
}
