package io.unibus.gateway.session;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.view.GatewayException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** A session without a client, whose tasks wait for the test. Each method is a stream that stays open. */
final class ManualSession {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    final RecordingOutlet outlet = new RecordingOutlet();
    final List<OpenRequest> begun = new ArrayList<>();
    final GatewaySession session = new GatewaySession(
            new GatewayContext(
                    "test",
                    () -> {
                        throw GatewayException.closed();
                    },
                    tasks::add,
                    tasks::add,
                    tasks::add),
            outlet,
            method -> new Operation(
                    OpenRequest.Kind.STREAM, Operation.Place.REGISTRY, (request, params) -> begun.add(request)),
            closed -> {});

    void request(int id, int bytes) {
        session.request(Json.of(id), "stream", Json.object().with("room", "team"), bytes);
    }

    void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }
}
