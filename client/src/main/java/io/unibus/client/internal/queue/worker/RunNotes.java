package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.run.RunEvent;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The events of one attempt that no step has stored yet, and the limit of the job's events. Thread-safe. */
final class RunNotes {
    /** The size of the events in one note, unless a single one is larger. */
    static final int MAX_NOTE_BYTES = 128 << 10;

    /** Holds a stored error for each step of a job. As JSON, the events take at most twice as much, which is half a line of the gateway. */
    static final int MAX_JOB_BYTES = 6 << 20;

    /** The bytes that an event counts beyond its stored size, for its number in a note and the names of its fields in JSON. */
    private static final int EVENT_OVERHEAD = 32;

    /** The run of an event, and its number in that run. Several notes can have the same event. */
    private record Place(long token, int number) {}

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

    @GuardedBy("this")
    private boolean hasLostEvent;

    /** Returns the events in the notes of earlier runs. */
    synchronized List<RunEvent> pastIn(List<StepNote> notes) {
        Map<Place, RunEvent> events =
                new TreeMap<>(Comparator.comparingLong(Place::token).thenComparingInt(Place::number));
        for (StepNote note : notes) {
            note.events().forEach((number, event) -> events.put(new Place(note.run(), number), event));
        }
        pastBytes = events.values().stream()
                .mapToLong(event -> sizeOf(event.toBytes()))
                .sum();
        return List.copyOf(events.values());
    }

    private static int sizeOf(byte[] event) {
        return event.length + EVENT_OVERHEAD;
    }

    /** Adds an event, unless the job has too many. */
    synchronized void add(RunEvent event) {
        byte[] encoded = event.toBytes();
        bytes += sizeOf(encoded);
        hasLostEvent |= pastBytes + bytes > MAX_JOB_BYTES;
        if (!hasLostEvent) {
            unsaved.put(++count, encoded);
            lastOfKind.put(event.kind(), count);
        }
    }

    /** Returns whether an event was left out, so that no replay could follow this run. */
    synchronized boolean hasLostEvent() {
        return hasLostEvent;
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

    /** Returns the size of the events that no step has claimed. */
    synchronized long unclaimedBytes() {
        long size = 0;
        for (Map.Entry<Integer, byte[]> event : unsaved.entrySet()) {
            size += claimed.contains(event.getKey()) ? 0 : sizeOf(event.getValue());
        }
        return size;
    }

    /** Returns the first unclaimed events that fit into a size, by their numbers. {@link #settle} must follow. */
    synchronized Map<Integer, byte[]> claim(int space) {
        Map<Integer, byte[]> events = first(space, /* isSave= */ false);
        claimed.addAll(events.keySet());
        return events;
    }

    /**
     * Returns the events for an empty step: at least one, and also those that are on their way. It claims none, since another save may
     * take the name of that step. {@link #settle} must follow.
     */
    synchronized Map<Integer, byte[]> forSave() {
        return first(MAX_NOTE_BYTES, /* isSave= */ true);
    }

    @GuardedBy("this")
    private Map<Integer, byte[]> first(int space, boolean isSave) {
        Map<Integer, byte[]> events = new LinkedHashMap<>();
        int size = 0;
        for (Map.Entry<Integer, byte[]> event : unsaved.entrySet()) {
            if (isSave || !claimed.contains(event.getKey())) {
                size += sizeOf(event.getValue());
                if (size > space && !(isSave && events.isEmpty())) {
                    break;
                }
                events.put(event.getKey(), event.getValue());
            }
        }
        return events;
    }

    synchronized void settle(Map<Integer, byte[]> events, boolean areStored) {
        claimed.removeAll(events.keySet());
        if (areStored) {
            unsaved.keySet().removeAll(events.keySet());
        }
    }
}
