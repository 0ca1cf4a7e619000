package io.unibus.client.internal.queue.conversation;

import io.unibus.client.internal.queue.ledger.LedgerValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The turns of one conversation, oldest first. It has at least one.
 *
 * @param updated the time of its last write, from which the ledger derives a value's version
 */
record StoredConversation(List<StoredTurn> turns, long updated) {
    static List<StoredConversation> allOf(List<StoredTurn> turns) {
        Map<String, List<StoredTurn>> byPrefix = new LinkedHashMap<>();
        turns.forEach(turn -> byPrefix.computeIfAbsent(turn.name().conversation(), first -> new ArrayList<>())
                .add(turn));
        return byPrefix.values().stream()
                .map(own -> new StoredConversation(
                        own,
                        StoredTurn.valuesOf(own).stream()
                                .mapToLong(LedgerValue::version)
                                .max()
                                .orElseThrow()))
                .toList();
    }

    StoredTurn last() {
        return turns.get(turns.size() - 1);
    }

    List<LedgerValue> heads() {
        return turns.stream().flatMap(turn -> turn.head().stream()).toList();
    }

    Optional<LedgerValue> lastHead() {
        return heads().stream().reduce((earlier, later) -> later);
    }

    String prefix() {
        return last().name().conversation();
    }

    /** Returns whether it outlasts its job. */
    boolean isKept() {
        return last().name().keepMillis() > 0;
    }

    long expires() {
        return updated + last().name().keepMillis();
    }

    long bytes() {
        return turns.stream().mapToLong(StoredTurn::bytes).sum();
    }
}
