package io.unibus.gateway.operation;

import io.unibus.client.internal.relay.TurnStore;
import io.unibus.client.job.ConversationTurn;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.ConversationViews;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import java.util.Optional;
import java.util.stream.Stream;

/** The methods for the conversations of agents, and for the turns of their handlers. */
final class ConversationOperations {
    private ConversationOperations() {}

    private static TurnStore store(OpenRequest request, JsonMap params) {
        return TurnStore.of(request.room(params).jobs());
    }

    static void begin(OpenRequest request, JsonMap params) {
        TurnStore.TurnTerms terms = new TurnStore.TurnTerms(
                params.requiredText("format"),
                required("keep_ms", Params.duration(params, "keep_ms")),
                required("recall_bytes", recall(params)),
                params.bool("keep_beginning").orElse(false),
                params.bool("drop_oldest").orElse(false));
        request.succeed(ConversationViews.begun(
                store(request, params).begin(params.requiredText("id"), params.requiredText("input"), terms)));
    }

    static void note(OpenRequest request, JsonMap params) {
        TurnStore store = store(request, params);
        String job = params.requiredText("id");
        params.object("said")
                .ifPresent(said -> store.noteText(
                        job,
                        new ConversationTurn.SaidText(
                                required("number", Params.count(said, "number", Integer.MAX_VALUE)),
                                said.requiredText("text"))));
        params.object("call")
                .ifPresent(call -> store.noteCall(
                        job,
                        call.requiredText("key"),
                        call.requiredText("tool"),
                        call.requiredText("arguments"),
                        stateOf(call)));
        recall(params).ifPresent(bytes -> store.noteRecall(job, bytes));
        request.succeed(Json.object());
    }

    static void finish(OpenRequest request, JsonMap params) {
        store(request, params).finish(params.requiredText("id"), params.text("messages"));
        request.succeed(Json.object());
    }

    static JsonMap list(OpenRequest request, JsonMap params) {
        return ConversationViews.conversations(
                store(request, params).listAfter(params.text("after").orElse("")));
    }

    static JsonMap turns(OpenRequest request, JsonMap params) {
        return ConversationViews.turns(store(request, params)
                .turnsAfter(params.text("after").orElse(""), params.requiredText("group"), params.text("service")));
    }

    static JsonMap delete(OpenRequest request, JsonMap params) {
        TurnStore store = store(request, params);
        String group = params.requiredText("group");
        boolean isChanged = params.text("service")
                .map(service -> store.delete(group, service))
                .orElseGet(() -> store.delete(group));
        return Json.object().with("changed", isChanged);
    }

    private static Optional<Integer> recall(JsonMap params) {
        return Params.within(params, "recall_bytes", 0, TurnStore.MAX_BYTES).map(Long::intValue);
    }

    private static ConversationTurn.CallState stateOf(JsonMap call) {
        String word = call.requiredText("state");
        return Stream.of(ConversationTurn.CallState.values())
                .filter(state -> JsonViews.word(state).equals(word))
                .findFirst()
                .orElseThrow(() -> GatewayException.invalidParams(
                        "the field state must be begun, asking, approved, failed or done"));
    }

    private static <T> T required(String name, Optional<T> field) {
        return field.orElseThrow(() -> GatewayException.invalidParams("the field " + name + " is missing"));
    }
}
