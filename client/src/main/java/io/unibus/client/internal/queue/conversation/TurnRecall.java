package io.unibus.client.internal.queue.conversation;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.relay.TurnStore;
import io.unibus.client.job.ConversationTurn;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Chooses what an agent remembers, from the latest turn backwards. The prompt of a finished turn has told of the interrupted ones before it,
 * so only those after the last remembered turn are untold. Not thread-safe.
 */
final class TurnRecall {
    /** The characters of an input or a text that an untold turn keeps, at most and at least. */
    private static final int LONG_NOTE = 4_000;

    private static final int SHORT_NOTE = 200;

    /** The bytes that untold turns may always take, so that a small recall forgets no call of a tool. */
    private static final int LEAST_NOTE_BYTES = 8_000;

    /** Ends the search among turns that are all too large or interrupted. */
    private static final long MAX_READ_BYTES = 2L * TurnStore.MAX_BYTES;

    private static final int WINDOW_BYTES = 256 << 10;

    /** The failures of a job that its input cannot have caused. */
    private static final Set<String> OUTAGES = Set.of(
            "model-unavailable", "time-limit", CallException.ABANDONED, ConversationSpace.FULL, QueueLimits.QUEUE_FULL);

    /** After so many refused turns, the notes before them may be the cause, and keep only the names and states of their calls. */
    private static final int SUSPECT_AFTER = 2;

    /** @param bytes those of this turn and of all later ones */
    private record Remembered(long number, long bytes, String elements) {}

    private final String format;
    private final int recall;
    private final Function<BinaryId, Optional<LedgerJob>> jobs;
    private final Deque<Remembered> history = new ArrayDeque<>();
    private final Deque<ConversationTurn> untold = new ArrayDeque<>();
    private long historyBytes;
    private long emptyBytes;
    private long noteBytes;
    private int refusedTurns;
    private boolean isComplete;

    private TurnRecall(String format, int recall, Function<BinaryId, Optional<LedgerJob>> jobs) {
        this.jobs = jobs;
        this.format = format;
        this.recall = recall;
    }

    /** Reads as many of the earlier turns as it needs. They are given oldest first. */
    static TurnRecall of(
            TurnValues values,
            List<StoredTurn> earlier,
            TurnStore.TurnTerms terms,
            int loweredRecall,
            Function<BinaryId, Optional<LedgerJob>> jobs) {
        int recall = Math.min(terms.recall(), loweredRecall);
        TurnRecall chosen = new TurnRecall(terms.format(), recall, jobs);
        List<StoredTurn> latestFirst = new ArrayList<>(earlier);
        Collections.reverse(latestFirst);
        List<StoredTurn> rest = StoredTurn.firstOf(latestFirst, MAX_READ_BYTES);
        while (!rest.isEmpty() && !chosen.isComplete) {
            List<StoredTurn> window = StoredTurn.firstOf(rest, recall - chosen.historyBytes + WINDOW_BYTES);
            values.load(window).forEach(chosen::add);
            rest = rest.subList(window.size(), rest.size());
        }
        if (terms.keepsBeginning() && chosen.historyBytes > recall) {
            chosen.beginAtARoundNumber();
        }
        return chosen;
    }

    /** Picks the beginning with the most factors of two among those that keep half of the recall. The next turns will agree. */
    private void beginAtARoundNumber() {
        long first = history.stream()
                .filter(turn -> turn.bytes() >= recall / 2)
                .map(Remembered::number)
                .max(Comparator.comparingInt(Long::numberOfTrailingZeros))
                .orElse(0L);
        history.removeIf(turn -> turn.number() < first);
    }

    private void add(LoadedTurn turn) {
        if (isComplete) {
            return;
        }
        Optional<String> messages = turn.record()
                .messages()
                .filter(any -> turn.record().opening().format().equals(format));
        long size = messages.map(all -> (long) all.getBytes(StandardCharsets.UTF_8).length)
                .orElse(Long.MAX_VALUE);
        if (size > recall) {
            if (historyBytes == 0) {
                addNote(turn);
            }
            return;
        }
        String array = messages.orElseThrow();
        String elements = array.substring(1, array.length() - 1).strip();
        historyBytes += size;
        // An agent that never returns messages keeps its history elsewhere, so the search for some is short.
        emptyBytes += elements.isEmpty() ? turn.stored().bytes() : 0;
        isComplete = historyBytes > recall || emptyBytes > WINDOW_BYTES;
        if (!isComplete && !elements.isEmpty()) {
            history.addFirst(new Remembered(turn.stored().name().number(), historyBytes, elements));
        }
    }

    /** Adds an untold turn. Once half of the space for notes is used, only turns that have called tools get the rest. */
    private void addNote(LoadedTurn turn) {
        int space = Math.max(recall / 4, LEAST_NOTE_BYTES);
        boolean isShort = noteBytes > space / 2;
        boolean isSuspect = refusedTurns >= SUSPECT_AFTER;
        boolean isRefused = isRefused(turn);
        refusedTurns += isRefused && turn.record().isBlank() ? 1 : 0;
        if (noteBytes > space
                || ((isShort || isRefused || isSuspect) && turn.record().calls().isEmpty())) {
            return;
        }
        TurnRecord told = isRefused || isSuspect ? turn.record().withOnlyCalls(!isSuspect) : turn.record();
        TurnRecord note = told.shortened(isShort ? SHORT_NOTE : Math.min(LONG_NOTE, space / 16), space / 2);
        noteBytes += note.toBytes().length + SHORT_NOTE;
        untold.addFirst(turn.with(note).view());
    }

    /** Returns whether a guard or a filter may have ended a turn, and would then end each turn that repeats its input. */
    private boolean isRefused(LoadedTurn turn) {
        Optional<LedgerJob> job = jobs.apply(turn.stored().name().job());
        if (job.filter(known -> known.status() == LedgerJob.Status.FAILED).isPresent()) {
            return !turn.record().isFinished()
                    && !OUTAGES.contains(job.orElseThrow().code());
        }
        return turn.record().isBlank()
                && job.map(stopped ->
                                stopped.failures().stream().anyMatch(failure -> !OUTAGES.contains(failure.code())))
                        .orElse(true);
    }

    /** Returns the remembered messages as one JSON array. */
    String history() {
        return history.stream().map(Remembered::elements).collect(Collectors.joining(",", "[", "]"));
    }

    List<ConversationTurn> untold() {
        return List.copyOf(untold);
    }
}
