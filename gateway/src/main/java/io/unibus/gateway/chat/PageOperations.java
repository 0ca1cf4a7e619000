package io.unibus.gateway.chat;

import io.unibus.client.BusRoom;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.operation.Operations;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.session.Operation;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;

/** The methods that the page may use: some of the gateway's, and a few of its own, which are no API. Thread-safe. */
final class PageOperations {
    private static final Set<String> SHARED = Set.of(
            "hello",
            "rooms.list",
            "rooms.join",
            "invitations.list",
            "members.list",
            "members.remove",
            "strings.create",
            "publish",
            "page",
            "subscribe",
            "presence",
            "call",
            "jobs.list",
            "jobs.submit",
            "jobs.wait",
            "jobs.get",
            "jobs.content",
            "jobs.stats",
            "jobs.retry",
            "jobs.cancel",
            "jobs.forget",
            "schedules.list",
            "files.list",
            "files.delete",
            "cancel");

    private final Map<String, Operation> own;

    PageOperations(PageDownloads downloads) {
        this.own = Map.of(
                "queue.search", inRoom((room, params) -> JobSearch.read(params).run(room.jobs())),
                "queue.endings", inRoom((room, params) -> JobEndings.of(room.jobs())),
                "files.link", inRoom((room, params) -> downloads.link(room.files(), params.requiredText("id"))));
    }

    private static Operation inRoom(BiFunction<BusRoom, JsonMap, JsonMap> code) {
        return new Operation(
                OpenRequest.Kind.WAITING,
                Operation.Place.WORKER,
                (request, params) -> request.succeed(code.apply(request.room(params), params)));
    }

    boolean has(String method) {
        return SHARED.contains(method) || own.containsKey(method);
    }

    Operation find(String method) {
        return Objects.requireNonNullElseGet(own.get(method), () -> Operations.find(method));
    }
}
