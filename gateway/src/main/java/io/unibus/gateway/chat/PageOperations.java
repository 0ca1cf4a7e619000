package io.unibus.gateway.chat;

import io.unibus.client.BusRoom;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.operation.Operations;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.session.Operation;
import io.unibus.gateway.view.GatewayException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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
            "jobs.run_now",
            "jobs.pause",
            "jobs.resume",
            "jobs.signal",
            "jobs.output",
            "jobs.step",
            "questions.answer",
            "questions.ask_again",
            "schedules.list",
            "files.list",
            "files.delete",
            "cancel");

    private static final int TURN_SECONDS = 60;

    /** Bounds the memory of the methods that may copy all open or failed jobs of a queue. */
    private final Semaphore turn = new Semaphore(1, true);

    private final Map<String, Operation> own = new HashMap<>();

    PageOperations(PageDownloads downloads) {
        BulkChanges changes = new BulkChanges();
        own.put("queue.search", inTurn((room, params) -> JobRows.page(room.jobs(), params)));
        own.put("queue.preview", inTurn((room, params) -> BulkChanges.preview(room.jobs(), params)));
        own.put("queue.endings", inTurn((room, params) -> JobEndings.of(room.jobs())));
        own.put(
                "queue.questions",
                inRoom((room, params) -> QuestionSelection.of(room.jobs().questions(), params.texts("jobs"))));
        own.put("queue.story", inRoom((room, params) -> QueueReports.story(room.jobs(), params.requiredText("id"))));
        own.put(
                "queue.obstacle",
                inRoom((room, params) -> QueueReports.obstacle(room.jobs(), params.requiredText("id"))));
        own.put("queue.health", inTurn((room, params) -> QueueReports.health(room.jobs())));
        own.put(
                "queue.managed",
                new Operation(
                        OpenRequest.Kind.WAITING,
                        Operation.Place.WORKER,
                        (request, params) -> request.succeed(
                                QueueReports.managed(request.room(params).jobs(), request.client()))));
        own.put("queue.select", inTurn((room, params) -> changes.select(room.jobs(), params)));
        own.put("queue.apply", inRoom((room, params) -> changes.apply(params.requiredInteger("selection"))));
        own.put("queue.conversations", inRoom((room, params) -> ConversationReports.latest(room.jobs())));
        own.put("queue.conversation", inTurn((room, params) -> ConversationReports.end(room.jobs(), params)));
        own.put(
                "members.invite",
                new Operation(OpenRequest.Kind.SHORT, Operation.Place.WORKER, PageInvitation::create));
        own.put("files.link", inRoom((room, params) -> downloads.link(room.files(), params.requiredText("id"))));
    }

    private static Operation inRoom(BiFunction<BusRoom, JsonMap, JsonMap> code) {
        return new Operation(
                OpenRequest.Kind.WAITING,
                Operation.Place.WORKER,
                (request, params) -> request.succeed(code.apply(request.room(params), params)));
    }

    private Operation inTurn(BiFunction<BusRoom, JsonMap, JsonMap> code) {
        return inRoom((room, params) -> {
            awaitTurn();
            try {
                return code.apply(room, params);
            } finally {
                turn.release();
            }
        });
    }

    private void awaitTurn() {
        try {
            if (!turn.tryAcquire(TURN_SECONDS, TimeUnit.SECONDS)) {
                throw new GatewayException("overloaded", "another search is still running: wait for it to end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw GatewayException.closed();
        }
    }

    boolean has(String method) {
        return SHARED.contains(method) || own.containsKey(method);
    }

    Operation find(String method) {
        return Objects.requireNonNullElseGet(own.get(method), () -> Operations.find(method));
    }
}
