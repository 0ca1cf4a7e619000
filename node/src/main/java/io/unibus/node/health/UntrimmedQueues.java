package io.unibus.node.health;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.streams.history.stream.StreamNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the queues whose writers are about to stall, since no checkpoint lets the nodes trim their logs. */
final class UntrimmedQueues {
    private static final int MAX_NAMED = 3;

    private UntrimmedQueues() {}

    /** Compares two readings of all streams by name, since a busy log can be full for a moment. */
    static Optional<Finding> find(Map<String, HistoryState> earlier, Map<String, HistoryState> now) {
        List<String> rooms = now.values().stream()
                .map(HistoryState::room)
                .distinct()
                .filter(room -> now.containsKey(StreamNames.ofQueue(room)))
                .filter(room -> staysFull(BusSubjects.historyStream(room), earlier, now))
                .map(RoomId::toString)
                .sorted()
                .toList();
        if (rooms.isEmpty()) {
            return Optional.empty();
        }
        String named = rooms.size() <= MAX_NAMED
                ? Sentences.listed(rooms)
                : rooms.get(0) + " and " + (rooms.size() - 1) + " others";
        return Optional.of(
                Finding.warning(
                        Finding.Kind.HISTORIES,
                        Sentences.byNumber(
                                        rooms.size(),
                                        "The log of queue " + named + " is",
                                        "The logs of queues " + named + " are")
                                + " nearly full and not being trimmed, so writes will stall.",
                        "A trim needs a checkpoint, which only owners and workers upload. Let one of them run: unibus job stats ROOM"));
    }

    /** Returns whether a log has not shrunk from seven eighths of its size or more. A trim is due at six. */
    private static boolean staysFull(String log, Map<String, HistoryState> earlier, Map<String, HistoryState> now) {
        HistoryState before = earlier.get(log);
        HistoryState after = now.get(log);
        return before != null
                && after != null
                && before.maxBytes() > 0
                && before.bytes() >= before.maxBytes() / 8 * 7
                && after.bytes() >= before.bytes();
    }
}
