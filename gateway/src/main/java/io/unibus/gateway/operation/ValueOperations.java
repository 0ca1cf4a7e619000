package io.unibus.gateway.operation;

import io.unibus.client.job.RoomValues;
import io.unibus.client.job.ValueWatch;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.FlowViews;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** The methods for the shared values of a queue. */
final class ValueOperations {
    private ValueOperations() {}

    static JsonMap get(OpenRequest request, JsonMap params) {
        return FlowViews.found(request.room(params).values().get(params.requiredText("name")));
    }

    /** Returns the value that a request changes. */
    static Set<?> nameOf(JsonMap params) {
        return Set.of(List.of(params.get("room"), params.get("name")));
    }

    static void put(OpenRequest request, JsonMap params) {
        Content value = Content.required(params);
        RoomValues values = request.room(params).values();
        long version = request.turn()
                .write(
                        1,
                        () -> values.put(params.requiredText("name"), value.type(), value.bytes(), ifVersion(params)));
        request.succeed(Json.object().with("version", version));
    }

    static void delete(OpenRequest request, JsonMap params) {
        RoomValues values = request.room(params).values();
        boolean isChanged =
                request.turn().write(1, () -> values.delete(params.requiredText("name"), ifVersion(params)));
        request.succeed(Json.object().with("changed", isChanged));
    }

    private static OptionalLong ifVersion(JsonMap params) {
        return Params.within(params, "if_version", 0, Long.MAX_VALUE)
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty());
    }

    static JsonMap list(OpenRequest request, JsonMap params) {
        String after = params.text("after").orElse("");
        List<RoomValues.ValueInfo> rest = request.room(params).values().list(prefix(params)).stream()
                .filter(value -> value.name().compareTo(after) > 0)
                .toList();
        List<Json> page = ListPage.of(rest, FlowViews::info);
        return Json.object().with("values", Json.array(page)).with("more", page.size() < rest.size());
    }

    static void watch(OpenRequest request, JsonMap params) {
        ValueWatch watch = request.roomUntilItEnds(params).values().watch(prefix(params));
        FollowStream.pass(request, limit -> watch.next(limit).map(FlowViews::change), watch::close);
    }

    private static String prefix(JsonMap params) {
        return params.text("prefix").orElse("");
    }
}
