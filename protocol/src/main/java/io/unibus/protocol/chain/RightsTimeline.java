package io.unibus.protocol.chain;

import io.unibus.protocol.Endpoint;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The rights of members after each of some consecutive links. It keeps the last table, and of earlier ones only what a link has
 * replaced. Not thread-safe.
 */
public final class RightsTimeline {
    /** The defaults that links have replaced, by the numbers of those links. */
    private final NavigableMap<Long, MemberRights> defaults = new TreeMap<>();

    /** The same for the entries of each endpoint; empty where it had none. */
    private final Map<Endpoint, NavigableMap<Long, Optional<MemberRights>>> entries = new HashMap<>();

    private RightsTable last = RightsTable.UNLIMITED;

    /** Adds the link after the last one. */
    public void append(RoomLink link) {
        note(link.number(), last, tableOf(link));
        last = tableOf(link);
    }

    /** Adds the link before the first one. */
    public void prepend(RoomLink earlier, RoomLink first) {
        defaults.remove(first.number());
        entries.values().forEach(replaced -> replaced.remove(first.number()));
        note(first.number(), tableOf(earlier), tableOf(first));
    }

    private static RightsTable tableOf(RoomLink link) {
        return link.content().rights().orElse(RightsTable.UNLIMITED);
    }

    private void note(long link, RightsTable before, RightsTable after) {
        if (!before.byDefault().equals(after.byDefault())) {
            defaults.put(link, before.byDefault());
        }
        Stream.of(before, after)
                .flatMap(table -> table.entries().keySet().stream())
                .filter(member -> !entryIn(before, member).equals(entryIn(after, member)))
                .forEach(member -> entries.computeIfAbsent(member, first -> new TreeMap<>())
                        .put(link, entryIn(before, member)));
    }

    private static Optional<MemberRights> entryIn(RightsTable table, Endpoint member) {
        return Optional.ofNullable(table.entries().get(member));
    }

    /** Returns the rights of a member after a link. */
    public MemberRights of(Endpoint member, long link) {
        return valueAfter(link, entries.getOrDefault(member, Collections.emptyNavigableMap()), entryIn(last, member))
                .orElseGet(() -> valueAfter(link, defaults, last.byDefault()));
    }

    private static <T> T valueAfter(long link, NavigableMap<Long, T> replaced, T latest) {
        Map.Entry<Long, T> next = replaced.higherEntry(link);
        return next == null ? latest : next.getValue();
    }
}
