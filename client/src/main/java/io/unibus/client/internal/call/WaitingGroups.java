package io.unibus.client.internal.call;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The order in which the calls of a line start: groups take turns, each with its oldest call. Guarded by the {@code CallLock}. */
final class WaitingGroups {
    private static final int MAX_CALLS = 100_000;
    private static final long MAX_BYTES = 64 << 20;

    /** A call in its line, which numbers the calls as they come. */
    record Place(CallerSide call, long number, long bytes, long since) {}

    private static final class Group {
        final NavigableSet<Place> places = new TreeSet<>(Comparator.comparingLong(Place::number));
        long bytes;
    }

    /** The groups in which calls wait. It is the turn of the first. */
    private final Map<String, Group> groups = new LinkedHashMap<>();

    private static String groupOf(CallerSide call) {
        return call.request().waitingGroup();
    }

    boolean hasSpaceFor(CallerSide call) {
        Group group = groups.get(groupOf(call));
        return group == null || (group.places.size() < MAX_CALLS && group.bytes < MAX_BYTES);
    }

    void add(Place place) {
        Group group = groups.computeIfAbsent(groupOf(place.call()), first -> new Group());
        group.places.add(place);
        group.bytes += place.bytes();
    }

    void remove(Place place) {
        groups.computeIfPresent(groupOf(place.call()), (name, group) -> {
            group.bytes -= group.places.remove(place) ? place.bytes() : 0;
            return group.places.isEmpty() ? null : group;
        });
    }

    /** Returns the call whose turn it is. At least one must wait. */
    Place next() {
        return groups.values().iterator().next().places.first();
    }

    /** Puts the group of a call that has started behind the others. */
    void endTurnOf(CallerSide call) {
        Group group = groups.remove(groupOf(call));
        if (group != null) {
            groups.put(groupOf(call), group);
        }
    }
}
