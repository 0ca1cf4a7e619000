package io.unibus.client.internal.queue.conversation;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The values of one turn, as the ledger has them at one moment.
 *
 * @param values sorted by name, so the head precedes its pieces
 * @param bytes the charge of their frames
 * @param isOpen whether its job is open
 */
record StoredTurn(TurnName name, List<LedgerValue> values, long bytes, boolean isOpen) {
    /** Returns the turns whose names begin with a prefix, sorted by name. */
    static List<StoredTurn> allIn(LedgerState state, String prefix) {
        return allOf(state, state.valuesWith(prefix).stream());
    }

    /** Returns the turns of some conversations, beginning after the one with a prefix. */
    static List<StoredTurn> allAfter(LedgerState state, String prefix, int conversations) {
        Set<String> seen = new HashSet<>();
        return allOf(
                state,
                state.valuesWith(TurnName.ROOT).stream()
                        .dropWhile(value -> !prefix.isEmpty()
                                && (value.name().compareTo(prefix) < 0
                                        || value.name().startsWith(prefix)))
                        .takeWhile(value -> {
                            TurnName.of(value.name()).ifPresent(name -> seen.add(name.conversation()));
                            return seen.size() <= conversations;
                        }));
    }

    static Optional<StoredTurn> of(LedgerState state, LedgerJob job) {
        String id = "." + job.id();
        Stream<LedgerValue> own = state.valuesWith(TurnName.conversationOf(job)).stream()
                .filter(value -> value.name().contains(id));
        return allOf(state, own).stream()
                .filter(turn -> turn.head().isPresent())
                .findFirst();
    }

    private static List<StoredTurn> allOf(LedgerState state, Stream<LedgerValue> values) {
        Map<TurnName, List<LedgerValue>> byTurn = new LinkedHashMap<>();
        values.forEach(value -> TurnName.of(value.name())
                .ifPresent(name ->
                        byTurn.computeIfAbsent(name, first -> new ArrayList<>()).add(value)));
        List<StoredTurn> turns = new ArrayList<>();
        byTurn.forEach((name, own) -> turns.add(new StoredTurn(
                name,
                own,
                state.space().chargeOfAll(own.stream().map(LedgerValue::record)),
                state.job(name.job()).filter(LedgerJob::isOpen).isPresent())));
        return turns;
    }

    static List<LedgerValue> valuesOf(List<StoredTurn> turns) {
        return turns.stream().flatMap(turn -> turn.values.stream()).toList();
    }

    /** Returns the first turns, up to the one with which they reach a size. */
    static List<StoredTurn> firstOf(List<StoredTurn> turns, long bytes) {
        int count = 0;
        for (long sum = 0; count < turns.size() && sum <= bytes; count++) {
            sum += turns.get(count).bytes;
        }
        return turns.subList(0, count);
    }

    /** Returns its first value; empty if an interrupted write has left only pieces. */
    Optional<LedgerValue> head() {
        return values.stream().limit(1).filter(this::isHead).findFirst();
    }

    List<LedgerValue> pieces() {
        return values.stream().filter(value -> !isHead(value)).toList();
    }

    private boolean isHead(LedgerValue value) {
        return value.name().indexOf('/', name.conversation().length()) < 0;
    }
}
