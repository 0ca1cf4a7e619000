package io.unibus.streams.history.shared;

import io.nats.client.impl.Headers;
import io.unibus.streams.history.SimulatedTime;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks each record and receipt of a simulated shard at once. The data of a message begins with its number. */
final class HistoryJudge {
    static final String EXPECTED_LAST = "Nats-Expected-Last-Sequence";

    private record Offer(String lane, int order) {}

    private final SimulatedTime time;
    private final Map<SharedRoom, RecordMark> heads = new HashMap<>();
    private final Set<RecordMark> marks = new HashSet<>();
    private final Map<Integer, Long> positions = new HashMap<>();
    private final Set<Integer> receipts = new HashSet<>();

    /** The messages without an id, which reach only one node, once. */
    private final Map<Integer, Offer> offers = new HashMap<>();

    private final Map<String, Integer> lastStoredOfLane = new HashMap<>();

    HistoryJudge(SimulatedTime time) {
        this.time = time;
    }

    void offered(String node, SharedRoom room, PeerMessage message) {
        if (!message.headers().containsKey(PeerMessage.ID)) {
            offers.put(numberOf(message), new Offer(node + " " + room.id(), offers.size()));
        }
    }

    void stored(SharedRoom room, ShardRecord record) {
        RecordMark mark = record.mark();
        RecordMark last = heads.getOrDefault(room, mark);
        heads.put(room, mark);
        marks.add(mark);
        time.check(
                mark.firstPosition() == last.position() + 1,
                "a position is skipped or repeated: %s after %s",
                mark,
                last);
        time.check(mark.totalBefore() == last.total(), "the sum of bytes is wrong: %s after %s", mark, last);
        time.check(mark.time() >= last.time(), "the time falls: %s after %s", mark, last);
        if (mark.isMessage()) {
            time.note(room.id() + " has message " + numberOf(record.message()) + " at " + mark.position());
            storedMessage(record.message(), mark.position());
        }
    }

    private void storedMessage(PeerMessage message, long position) {
        int number = numberOf(message);
        time.check(positions.put(number, position) == null, "message %d is stored twice", number);
        String expected = message.headers().getFirst(EXPECTED_LAST);
        time.check(
                expected == null || Long.parseLong(expected) == position - 1,
                "message %d is stored against its condition",
                number);
        Offer offer = offers.get(number);
        if (offer != null) {
            int latest = lastStoredOfLane.merge(offer.lane(), offer.order(), Math::max);
            time.check(latest == offer.order(), "message %d was overtaken in its node", number);
        }
    }

    void believed(RecordMark head) {
        time.check(marks.contains(head), "a node has a head that was never stored: %s", head);
    }

    void receipt(Headers headers, PeerMessage message) {
        int number = numberOf(message);
        time.check(
                String.valueOf(positions.get(number)).equals(headers.getLast("Nats-Sequence")),
                "the receipt of message %d is false",
                number);
        receipts.add(number);
    }

    boolean hasReceipt(int number) {
        return receipts.contains(number);
    }

    private static int numberOf(PeerMessage message) {
        return ByteBuffer.wrap(message.data()).getInt();
    }
}
