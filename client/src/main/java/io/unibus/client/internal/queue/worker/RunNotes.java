package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.internal.run.RunEvent;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The events of one attempt that no step has stored yet, and their form in the notes of steps. Thread-safe. */
final class RunNotes {
    private static final int MAX_NOTE_BYTES = 32 << 10;
    private static final int MAX_JOB_BYTES = 1 << 20;

    /** The run of an event, and its number in that run. Steps can reach the log in another order. */
    private record Place(long token, int number) {}

    private final long token;

    @GuardedBy("this")
    private final NavigableMap<Integer, byte[]> unsaved = new TreeMap<>();

    /** The numbers of those that are on their way with a step. */
    @GuardedBy("this")
    private final Set<Integer> claimed = new HashSet<>();

    /** The number of the last event of each kind. */
    @GuardedBy("this")
    private final Map<RunEvent.Kind, Integer> lastOfKind = new EnumMap<>(RunEvent.Kind.class);

    @GuardedBy("this")
    private int count;

    @GuardedBy("this")
    private long bytes;

    @GuardedBy("this")
    private long pastBytes;

    RunNotes(long token) {
        this.token = token;
    }

    /** Returns the events of earlier runs in the notes of a job's steps. */
    synchronized List<RunEvent> pastIn(List<RecordNote> notes) {
        Map<Place, RunEvent> events =
                new TreeMap<>(Comparator.comparingLong(Place::token).thenComparingInt(Place::number));
        for (RecordNote note : notes) {
            BinaryInput in = note.read();
            long run = runOf(in);
            if (run != 0 && run != token) {
                in.repeat(() -> {
                    Place place = new Place(run, in.count());
                    RunEvent.read(in).ifPresent(event -> events.put(place, event));
                });
            }
        }
        pastBytes = notes.stream().mapToLong(RecordNote::size).sum();
        return List.copyOf(events.values());
    }

    /** Reads a note up to its events, and returns the token of their run; 0 if it has none. */
    private static long runOf(BinaryInput note) {
        JoinFailures.read(note);
        return note.isAtEnd() ? 0 : note.number();
    }

    /** Returns the number of runs after the last one with events in some notes, up to this one. */
    long runsAfter(List<RecordNote> notes) {
        return token - notes.stream().mapToLong(note -> runOf(note.read())).max().orElse(0);
    }

    /** Returns false if the job has too many events, so that this one is left out. */
    synchronized boolean add(RunEvent event) {
        byte[] encoded = event.toBytes();
        bytes += encoded.length;
        if (pastBytes + bytes > MAX_JOB_BYTES && event.kind() != RunEvent.Kind.SKIP) {
            return false;
        }
        unsaved.put(++count, encoded);
        lastOfKind.put(event.kind(), count);
        return true;
    }

    synchronized int count() {
        return count;
    }

    /** Returns whether an event up to this number is not stored. */
    synchronized boolean lacksUpTo(int number) {
        return unsaved.floorKey(number) != null;
    }

    synchronized boolean lacks(RunEvent.Kind kind) {
        return lacksUpTo(lastOfKind.getOrDefault(kind, 0));
    }

    /** Returns at least the size of the next note of an empty step. */
    synchronized int sizeOfNextNote() {
        IntSummaryStatistics sizes =
                unsaved.values().stream().mapToInt(event -> event.length).summaryStatistics();
        return 2 * (int) Math.min(sizes.getSum(), (long) MAX_NOTE_BYTES + sizes.getMax());
    }

    /** Returns the events for the next note by their numbers. {@link #settle} must follow. */
    synchronized Map<Integer, byte[]> claim(boolean alsoClaimed) {
        Map<Integer, byte[]> events = new LinkedHashMap<>();
        int size = 0;
        for (Map.Entry<Integer, byte[]> event : unsaved.entrySet()) {
            if (size < MAX_NOTE_BYTES && (claimed.add(event.getKey()) || alsoClaimed)) {
                events.put(event.getKey(), event.getValue());
                size += event.getValue().length;
            }
        }
        return events;
    }

    /** Returns a note with events after the failures of joins. */
    RecordNote noteOf(Optional<RecordNote> failures, Map<Integer, byte[]> events) {
        BinaryOutput out = failures.map(RecordNote::extend)
                .orElseGet(() -> new BinaryOutput().number(0).number(0));
        return new RecordNote(out.number(token)
                .list(events.entrySet(), event -> out.number(event.getKey()).raw(event.getValue())));
    }

    synchronized void settle(Map<Integer, byte[]> events, boolean areStored) {
        claimed.removeAll(events.keySet());
        if (areStored) {
            unsaved.keySet().removeAll(events.keySet());
        }
    }
}
