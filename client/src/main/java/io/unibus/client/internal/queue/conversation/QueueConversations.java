package io.unibus.client.internal.queue.conversation;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.relay.TurnStore;
import io.unibus.client.job.ConversationTurn;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.RoomConversations;
import io.unibus.client.job.RoomValues;
import io.unibus.protocol.MalformedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** The conversations of a queue. It reads and deletes them, and connects the parts that write and sweep them. Thread-safe. */
public final class QueueConversations implements TurnStore {
    private static final int PAGE_BYTES = 1 << 20;

    private record InfoView(String group, String service, int turns, long bytes, Instant updated, Instant expires)
            implements RoomConversations.ConversationInfo {}

    private final QueueLog log;
    private final Runnable onUse;
    private final TurnValues values;
    private final ConversationExpiry expiry;
    private final ConversationSpace space;
    private final TurnWriter writer;

    /** @param onUse makes the client follow the queue, and must not block */
    public QueueConversations(QueueLog log, RoomValues shared, Runnable onUse, BooleanSupplier isWorker) {
        this.log = log;
        this.onUse = onUse;
        this.values = new TurnValues(log, shared);
        this.expiry = new ConversationExpiry(log, values, isWorker);
        this.space = new ConversationSpace(log, values, expiry);
        this.writer = new TurnWriter(log, values, expiry, space);
    }

    /** Returns whether a value counts towards the space of conversations. */
    public static boolean isOfATurn(LedgerValue value) {
        return value.name().startsWith(TurnName.ROOT);
    }

    /** Returns the part that deletes expired conversations. */
    public LedgerObserver expiry() {
        return expiry;
    }

    /** Completes the output of a job by the text of its turn, if it has one. */
    public LiveOutput complete(LedgerJob job, LiveOutput output) {
        Supplier<Optional<TurnRecord>> turn = () -> {
            Optional<StoredTurn> stored;
            synchronized (log.live()) {
                stored = StoredTurn.of(log.live().state(), job);
            }
            return stored.flatMap(found -> values.load(found)).map(LoadedTurn::record);
        };
        return new TurnOutput(
                output, Math.max(1, job.attempts()), turn, log.host().runtime()::nanoTime);
    }

    private <T> T atEnd(Function<LedgerState, T> query) {
        log.host().requireFlows("conversations");
        onUse.run();
        return log.atEnd(query);
    }

    private List<StoredTurn> storedIn(String prefix) {
        return atEnd(state -> StoredTurn.allIn(state, prefix));
    }

    private static <T> List<T> allOf(Function<String, ListPart<T>> parts) {
        List<T> all = new ArrayList<>();
        for (Optional<String> place = Optional.of(""); place.isPresent(); ) {
            ListPart<T> part = parts.apply(place.get());
            all.addAll(part.items());
            place = part.next();
        }
        return List.copyOf(all);
    }

    @Override
    public List<ConversationInfo> list() {
        return allOf(this::listAfter).stream()
                .sorted(Comparator.comparing(ConversationInfo::updated).reversed())
                .toList();
    }

    @Override
    public ListPart<ConversationInfo> listAfter(String place) {
        List<StoredConversation> page =
                StoredConversation.allOf(atEnd(state -> StoredTurn.allAfter(state, place, TurnValues.BATCH)));
        return new ListPart<>(
                infosOf(page.stream().filter(StoredConversation::isKept).toList()),
                page.stream()
                        .skip(TurnValues.BATCH - 1L)
                        .map(StoredConversation::prefix)
                        .findFirst());
    }

    @Override
    public List<ConversationInfo> latest(int count) {
        List<StoredConversation> rest = StoredConversation.allOf(storedIn(TurnName.ROOT)).stream()
                .filter(StoredConversation::isKept)
                .sorted(Comparator.comparingLong(StoredConversation::updated).reversed())
                .toList();
        List<ConversationInfo> infos = new ArrayList<>();
        while (infos.size() < count && !rest.isEmpty()) { // a deleted one has no info
            int end = Math.min(count - infos.size(), rest.size());
            infos.addAll(infosOf(rest.subList(0, end)));
            rest = rest.subList(end, rest.size());
        }
        return List.copyOf(infos);
    }

    private List<ConversationInfo> infosOf(List<StoredConversation> stored) {
        Set<String> tombstones = earlierTombstonesIn(stored);
        Map<String, QueueContent> heads = values.fetch(
                stored.stream().flatMap(one -> one.lastHead().stream()).toList());
        List<ConversationInfo> infos = new ArrayList<>();
        for (StoredConversation one : stored) {
            one.lastHead()
                    .map(head -> heads.get(head.name()))
                    .flatMap(QueueConversations::namesIn)
                    .filter(head -> !head.isTombstone())
                    .ifPresent(head -> infos.add(infoOf(one, head, tombstones)));
        }
        return infos;
    }

    /** Returns the names of the tombstones before the last heads. A deletion spares no turn, so they precede all other heads. */
    private Set<String> earlierTombstonesIn(List<StoredConversation> stored) {
        Set<String> found = new HashSet<>();
        List<List<LedgerValue>> unread = stored.stream()
                .map(StoredConversation::heads)
                .filter(heads -> heads.size() > 1)
                .toList();
        while (!unread.isEmpty()) {
            values.fetch(unread.stream().map(heads -> heads.get(0)).toList()).forEach((name, content) -> {
                if (namesIn(content).filter(TurnHead::isTombstone).isPresent()) {
                    found.add(name);
                }
            });
            unread = unread.stream()
                    .filter(heads -> found.contains(heads.get(0).name()))
                    .map(heads -> heads.subList(1, heads.size()))
                    .filter(heads -> heads.size() > 1)
                    .toList();
        }
        return found;
    }

    private static ConversationInfo infoOf(StoredConversation stored, TurnHead last, Set<String> tombstones) {
        long turns = stored.heads().stream()
                .filter(head -> !tombstones.contains(head.name()))
                .count();
        return new InfoView(
                last.group(),
                last.service(),
                (int) turns,
                stored.bytes(),
                Instant.ofEpochMilli(stored.updated()),
                Instant.ofEpochMilli(stored.expires()));
    }

    private static Optional<TurnHead> namesIn(QueueContent head) {
        try {
            return Optional.of(head)
                    .filter(content -> content.type().equals(TurnValues.TYPE))
                    .map(content -> TurnHead.namesIn(content.bytes()));
        } catch (MalformedException e) {
            return Optional.empty(); // it has no name to list, and must not hide the others
        }
    }

    @Override
    public List<ConversationTurn> turns(String group) {
        return allOf(place -> turnsAfter(place, group, Optional.empty()));
    }

    @Override
    public List<ConversationTurn> turns(String group, String service) {
        return allOf(place -> turnsAfter(place, group, Optional.of(service)));
    }

    @Override
    public ListPart<ConversationTurn> turnsAfter(String place, String group, Optional<String> service) {
        List<StoredTurn> rest = storedIn(TurnName.prefixOf(group, service)).stream()
                .filter(turn -> turn.name().text().compareTo(place) > 0)
                .toList();
        List<StoredTurn> page = StoredTurn.firstOf(rest, PAGE_BYTES);
        return new ListPart<>(
                values.load(page).stream().map(LoadedTurn::view).toList(),
                page.size() < rest.size()
                        ? Optional.of(page.get(page.size() - 1).name().text())
                        : Optional.empty());
    }

    @Override
    public List<ConversationTurn> lastTurns(String group, String service, int count) {
        List<StoredTurn> rest = storedIn(TurnName.prefixOf(group, Optional.of(service)));
        rest = rest.subList(Math.max(0, rest.size() - count), rest.size());
        List<ConversationTurn> turns = new ArrayList<>();
        while (!rest.isEmpty()) {
            List<StoredTurn> page = StoredTurn.firstOf(rest, PAGE_BYTES);
            values.load(page)
                    .forEach(turn ->
                            turns.add(turn.with(turn.record().withoutMessages()).view()));
            rest = rest.subList(page.size(), rest.size());
        }
        return turns;
    }

    @Override
    public boolean delete(String group) {
        return delete(group, Optional.empty());
    }

    @Override
    public boolean delete(String group, String service) {
        return delete(group, Optional.of(service));
    }

    private boolean delete(String group, Optional<String> service) {
        log.host().requireFlows("conversations");
        onUse.run();
        return new ConversationDeletion(log, values, group, service).run();
    }

    @Override
    public double fullness() {
        return atEnd(space::fullness);
    }

    @Override
    public BegunTurn begin(String job, String input, TurnTerms terms) {
        onUse.run();
        return writer.begin(job, input, terms);
    }

    @Override
    public void noteText(String job, ConversationTurn.SaidText text) {
        writer.change(job, turn -> turn.withText(text));
    }

    @Override
    public void noteCall(String job, String key, String tool, String arguments, ConversationTurn.CallState state) {
        writer.change(job, turn -> turn.withCall(key, tool, arguments, state));
    }

    @Override
    public void noteRecall(String job, int bytes) {
        writer.change(job, turn -> turn.withRecall(bytes));
    }

    @Override
    public void finish(String job, Optional<String> messages) {
        writer.change(job, turn -> turn.finished(messages));
    }
}
