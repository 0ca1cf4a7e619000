package io.unibus.gateway.operation;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.MessageHistory;
import io.unibus.client.RoomMessage;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.HistoryPlace;
import io.unibus.gateway.view.Item;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.message.JobRecordCodec;
import java.util.ArrayDeque;
import java.util.Optional;

/** Finds the last messages before a place. A history is read forwards, so it reads ever longer stretches, ever further back. */
final class HistoryPager {
    private static final int DEFAULT_LIMIT = 50;
    private static final int MAX_MESSAGES = 1000;
    private static final int MAX_BYTES = 2 << 20;

    private final OpenRequest request;
    private final BusRoom room;
    private final int limit;
    private final ArrayDeque<Item> page = new ArrayDeque<>();
    private long bytes;
    private boolean hasMore;

    private HistoryPager(OpenRequest request, BusRoom room, int limit) {
        this.request = request;
        this.room = room;
        this.limit = limit;
    }

    static JsonMap page(OpenRequest request, JsonMap params) {
        int limit = Params.count(params, "limit", MAX_MESSAGES).orElse(DEFAULT_LIMIT);
        Optional<HistoryPlace> before = HistoryPlace.read(params, "before", 0);
        return new HistoryPager(request, request.room(params), limit).read(before);
    }

    private JsonMap read(Optional<HistoryPlace> before) {
        long beginning;
        HistoryPlace end;
        try (MessageHistory all = room.history(From.beginning())) {
            beginning = all.startPosition();
            end = new HistoryPlace(all.endPosition() + 1, 0);
        }
        HistoryPlace until = before.filter(end::isAfter).orElse(end);
        for (long span = limit + 2L;
                !hasMore && !request.isEnded() && until.isAfter(new HistoryPlace(beginning + 1, 0));
                span *= 2) {
            long after = Math.max(beginning, until.position() - span);
            prepend(after, until);
            until = new HistoryPlace(after + 1, 0);
        }
        return Json.object().with("messages", JsonViews.list(page, Item::value)).with("more", hasMore);
    }

    /** Adds as many of the last messages of a stretch as fit. */
    private void prepend(long after, HistoryPlace until) {
        ArrayDeque<Item> stretch = new ArrayDeque<>();
        try (MessageHistory history = room.history(From.after(after))) {
            for (RoomMessage message : history) {
                if (!until.isAfter(HistoryPlace.of(message)) || request.isEnded()) {
                    break;
                }
                if (JobRecordCodec.isRecord(message.type())) {
                    continue;
                }
                stretch.add(JsonViews.message(room.subject(), message));
                bytes += stretch.getLast().bytes();
                while (stretch.size() + page.size() > limit || bytes > MAX_BYTES) {
                    bytes -= stretch.remove().bytes();
                    hasMore = true;
                }
            }
        }
        stretch.descendingIterator().forEachRemaining(page::addFirst);
    }
}
