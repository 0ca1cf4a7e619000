package io.unibus.client.internal.queue.conversation;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.job.ConversationTurn;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A stored turn with its content. */
record LoadedTurn(StoredTurn stored, TurnHead head, TurnRecord record) {
    private record TurnView(
            String job,
            String service,
            String format,
            ConversationTurn.State state,
            Instant begun,
            String input,
            List<ConversationTurn.SaidText> said,
            String text,
            List<ConversationTurn.ToolCall> calls,
            Optional<String> messages)
            implements ConversationTurn {}

    /** Returns a turn that has no value yet. */
    static LoadedTurn blank(TurnName name, LedgerJob job, TurnRecord record) {
        return new LoadedTurn(
                new StoredTurn(name, List.of(), 0, true),
                new TurnHead(TurnName.groupOf(job), job.terms().service(), List.of(), new byte[0]),
                record);
    }

    LoadedTurn with(TurnRecord changed) {
        return new LoadedTurn(stored, head, changed);
    }

    ConversationTurn view() {
        ConversationTurn.State unfinished =
                stored.isOpen() ? ConversationTurn.State.OPEN : ConversationTurn.State.INTERRUPTED;
        return new TurnView(
                stored.name().job().toString(),
                head.service(),
                record.opening().format(),
                record.isFinished() ? ConversationTurn.State.FINISHED : unfinished,
                Instant.ofEpochMilli(record.opening().begun()),
                record.opening().input(),
                record.said(),
                record.text(),
                record.calls(),
                record.messages());
    }
}
