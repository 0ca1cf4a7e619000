package io.unibus.client.internal.queue.conversation;

import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.DeletionMarks;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.relay.TurnStore;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.CheckedRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Begins and changes the turns of jobs. Each write expects the version that it has read. Thread-safe. */
final class TurnWriter {
    /** Only a stale worker and a deletion compete for a turn. */
    private static final int MAX_CONFLICTS = 32;

    private static final Duration LONGEST_OUTAGE = Duration.ofHours(1);
    private static final Duration LONGEST_CROWDING = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final QueueLog log;
    private final TurnValues values;
    private final ConversationExpiry expiry;
    private final ConversationSpace space;
    private final DeletionMarks marks;

    /** The end of the last change of each turn. The changes of tools that run together take turns, and so do not conflict. */
    private final Map<BinaryId, CompletableFuture<Boolean>> lastChanges = new ConcurrentHashMap<>();

    TurnWriter(QueueLog log, TurnValues values, ConversationExpiry expiry, ConversationSpace space) {
        this.log = log;
        this.values = values;
        this.expiry = expiry;
        this.space = space;
        this.marks = new DeletionMarks(log);
    }

    TurnStore.BegunTurn begin(String id, String input, TurnStore.TurnTerms terms) {
        LedgerJob job = jobOf(id);
        return patiently(job, () -> tryBegin(job, input, terms));
    }

    /** Repeats a request while its job runs, so that an outage or a crowded queue costs no attempt. */
    private <T> T patiently(LedgerJob job, Supplier<T> request) {
        CheckedRuntime runtime = log.host().runtime();
        long start = runtime.nanoTime();
        while (true) {
            try {
                return request.get();
            } catch (ClientException e) {
                if (runtime.nanoTime() - start >= patienceWith(e).toNanos()
                        || runtime.await(() -> !isRunning(job), PAUSE)) {
                    throw e;
                }
            }
        }
    }

    private static Duration patienceWith(ClientException failure) {
        if (failure instanceof UnreachableException || failure instanceof OutcomeUnknownException) {
            return LONGEST_OUTAGE;
        }
        return failure instanceof ProblemException problem && problem.hasCode(QueueLimits.QUEUE_FULL)
                ? LONGEST_CROWDING
                : Duration.ZERO;
    }

    private boolean isRunning(LedgerJob job) {
        synchronized (log.live()) {
            return !log.live().isClosed() && job.status() == LedgerJob.Status.RUNNING;
        }
    }

    private TurnStore.BegunTurn tryBegin(LedgerJob job, String input, TurnStore.TurnTerms terms) {
        if (values.inLedger(state -> job.isOpen() && StoredTurn.of(state, job).isEmpty() && !marks.cover(job))) {
            create(job, input, terms);
        }
        LoadedTurn turn = load(job);
        long number = turn.stored().name().number();
        List<StoredTurn> all = turnsBeside(job);
        if (!turn.record().isFinished()
                && all.stream()
                        .anyMatch(other ->
                                other.name().number() > number && other.head().isPresent())) {
            throw new ProblemException(
                    409,
                    "turn-superseded",
                    "The conversation has gone on since this turn, and its agent was told of the interruption. Send a new message instead of a retry.");
        }
        TurnRecall recall = TurnRecall.of(
                values,
                all.stream().filter(other -> other.name().number() < number).toList(),
                terms,
                turn.record().recall(),
                log.ended()::known);
        return new TurnStore.BegunTurn(
                turn.with(turn.record().withoutMessages()).view(),
                Optional.of(job.terms().group()).filter(group -> !group.isEmpty()),
                recall.history(),
                recall.untold());
    }

    private void create(LedgerJob job, String input, TurnStore.TurnTerms terms) {
        long number = 1;
        for (StoredConversation earlier : StoredConversation.allOf(turnsBeside(job))) {
            number = earlier.last().name().number() + 1;
            if (expiry.hasExpired(earlier, job.submitted())) {
                values.sweep(StoredTurn.valuesOf(earlier.turns()));
            }
        }
        long keep = job.terms().group().isEmpty() ? 0 : terms.keep().toMillis();
        TurnRecord record = TurnRecord.of(
                new TurnRecord.Opening(terms.format(), log.host().runtime().millis(), terms.dropsOldest(), input));
        LoadedTurn turn =
                LoadedTurn.blank(new TurnName(TurnName.conversationOf(job), number, keep, job.id()), job, record);
        byte[] bytes = bytesOf(record);
        // After a conflict, another run of this job has stored the same turn.
        space.writeWithin(ConversationLimit.NEW_TURN, turn, bytes.length, () -> values.store(turn, bytes));
    }

    /** Applies a change to the turn of a job, which may have ended. It writes nothing if the turn stays the same. */
    void change(String id, UnaryOperator<TurnRecord> change) {
        LedgerJob job = jobOf(id);
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        CompletableFuture<Boolean> previous = lastChanges.put(job.id(), end);
        try {
            if (previous != null) {
                log.host().runtime().await(previous, BoundedWaits.TIMEOUT);
            }
            for (int conflicts = 0; !patiently(job, () -> tryChange(load(job), change)); conflicts++) {
                if (conflicts == MAX_CONFLICTS) {
                    throw new ProblemException(
                            409,
                            "value-changed",
                            "Another member keeps changing the turn of job " + id + ". Try again.");
                }
            }
        } finally {
            lastChanges.remove(job.id(), end);
            end.complete(true);
        }
    }

    private boolean tryChange(LoadedTurn turn, UnaryOperator<TurnRecord> change) {
        TurnRecord changed = change.apply(turn.record());
        if (changed.equals(turn.record())) {
            return true;
        }
        byte[] bytes = bytesOf(changed);
        int growth = bytes.length - turn.record().toBytes().length;
        // The outcome of a call takes no further space, and so is noted even when conversations have none left.
        return growth <= 0
                ? values.store(turn, bytes)
                : space.writeWithin(ConversationLimit.BEGUN_TURN, turn, growth, () -> values.store(turn, bytes));
    }

    private static byte[] bytesOf(TurnRecord record) {
        byte[] bytes = record.toBytes();
        if (bytes.length > TurnValues.MAX_RECORD_BYTES) {
            throw new CallException(
                    CallException.TOO_LARGE,
                    "the input, the texts and the messages of a turn have at most 12 MiB together: pass large contents as files");
        }
        return bytes;
    }

    private List<StoredTurn> turnsBeside(LedgerJob job) {
        return values.inLedger(state -> StoredTurn.allIn(state, TurnName.conversationOf(job)));
    }

    private LoadedTurn load(LedgerJob job) {
        Optional<StoredTurn> stored = values.inLedger(state -> StoredTurn.of(state, job));
        return stored.flatMap(turn -> values.load(turn)).orElseThrow(() -> {
            stored.ifPresent(deleted -> values.sweep(deleted.pieces())); // of a write that the deletion has overtaken
            return new ProblemException(
                    409,
                    DeletionMarks.CODE,
                    "The conversation was deleted during this turn. A new message begins a new one.");
        });
    }

    private LedgerJob jobOf(String id) {
        log.host().requireFlows("conversations");
        log.host().epochs().ownRights().requireSend();
        BinaryId wanted = BinaryId.parse(id);
        return values.inLedger(state -> state.job(wanted).or(() -> log.ended().known(wanted)))
                .orElseThrow(() -> new ProblemException(
                        404, "job-not-found", "The queue has no job " + id + ", so its turn cannot be stored."));
    }
}
