package io.unibus.gateway.view;

import io.unibus.client.internal.relay.TurnStore;
import io.unibus.client.job.ConversationTurn;
import io.unibus.client.job.RoomConversations;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;

/** Conversations and their turns, as the protocol shows them. */
public final class ConversationViews {
    private ConversationViews() {}

    public static JsonMap conversations(TurnStore.ListPart<RoomConversations.ConversationInfo> part) {
        return Json.object()
                .with("conversations", JsonViews.list(part.items(), ConversationViews::info))
                .withOptional("next", part.next());
    }

    public static JsonMap info(RoomConversations.ConversationInfo info) {
        return Json.object()
                .with("group", info.group())
                .with("service", info.service())
                .with("turns", info.turns())
                .with("bytes", info.bytes())
                .with("updated_at", info.updated().toString())
                .with("expires_at", info.expires().toString());
    }

    public static JsonMap turns(TurnStore.ListPart<ConversationTurn> part) {
        return Json.object()
                .with("turns", JsonViews.list(part.items(), ConversationViews::turn))
                .withOptional("next", part.next());
    }

    public static JsonMap begun(TurnStore.BegunTurn begun) {
        return Json.object()
                .with("turn", turn(begun.turn()))
                .withOptional("group", begun.group())
                .with("history", begun.history())
                .with("untold", JsonViews.list(begun.untold(), ConversationViews::turn));
    }

    public static JsonMap turn(ConversationTurn turn) {
        return Json.object()
                .with("job", turn.job())
                .with("service", turn.service())
                .with("format", turn.format())
                .with("state", JsonViews.word(turn.state()))
                .with("begun_at", turn.begun().toString())
                .with("input", turn.input())
                .with("said", JsonViews.list(turn.said(), ConversationViews::said))
                .with("text", turn.text())
                .with("calls", JsonViews.list(turn.calls(), ConversationViews::call))
                .withOptional("messages", turn.messages());
    }

    private static JsonMap said(ConversationTurn.SaidText said) {
        return Json.object().with("number", said.number()).with("text", said.text());
    }

    private static JsonMap call(ConversationTurn.ToolCall call) {
        return Json.object()
                .with("key", call.key())
                .with("tool", call.tool())
                .with("arguments", call.arguments())
                .with("state", JsonViews.word(call.state()))
                .with("after", call.after());
    }
}
