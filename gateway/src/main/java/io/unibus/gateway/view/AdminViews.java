package io.unibus.gateway.view;

import io.unibus.client.internal.inspect.FailureGroup;
import io.unibus.client.internal.inspect.ServiceLoad;
import io.unibus.client.internal.inspect.SpaceUse;
import io.unibus.client.internal.inspect.StartObstacle;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.time.Instant;

/** The explanations of a queue's state, as the commands and the page show them. */
public final class AdminViews {
    private AdminViews() {}

    public static JsonMap obstacle(StartObstacle obstacle) {
        return Json.object()
                .with("kind", JsonViews.word(obstacle.kind()))
                .with("text", obstacle.text())
                .withOptional("ahead", obstacle.ahead());
    }

    public static JsonMap load(ServiceLoad load) {
        JsonMap named = Json.object().with("service", load.service());
        JsonMap fields = (load.slots().isPresent()
                        ? named.with("slots", load.slots().getAsInt())
                        : named)
                .withOptional("overdue_tick_at", load.overdueTick().map(Instant::toString));
        return load.obstacle()
                .map(one -> fields.with("obstacle", obstacle(one)))
                .orElse(fields);
    }

    public static JsonMap failure(FailureGroup group) {
        return Json.object()
                .with("service", group.service())
                .with("code", group.code())
                .with("error", group.error())
                .with("failed", group.failed())
                .with("retrying", group.retrying())
                .with("latest_at", group.latest().toString())
                .with("example", group.example());
    }

    public static JsonMap space(SpaceUse use) {
        return Json.object()
                .with("holder", JsonViews.word(use.holder()))
                .withOptional("service", use.service())
                .with("count", use.count())
                .with("share", new Json.Decimal(Double.toString(use.share())));
    }
}
