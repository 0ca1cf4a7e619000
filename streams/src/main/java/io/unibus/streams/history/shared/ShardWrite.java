package io.unibus.streams.history.shared;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.unibus.streams.jetstream.WriteAnswer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Records that are appended to a room's history together, and only if its last record is still the expected one. Not thread-safe. */
final class ShardWrite {
    /** A shard stores nothing else during a batch, and without a cluster it syncs each record. */
    private static final int MAX_RECORDS = 64;

    private static final int MAX_BYTES = 256 << 10;

    private final SharedRoom room;
    private final RecordMark expected;
    private final List<ShardRecord> records = new ArrayList<>();
    private final List<UUID> keys = new ArrayList<>();

    /** The answers of a shard. */
    enum Verdict {
        STORED,
        /** Nothing was written, since the shard has stored one of the keys in the last two minutes. */
        DUPLICATE,
        /** Another record is the last. */
        OUTDATED,
        /** The shard is missing, or has no leader. */
        UNHEARD,
        /** Another write of the room is under way. */
        BUSY,
        /** The shard cannot store anything now. */
        REFUSED
    }

    /** @param sequence that of the last record, if they were stored */
    record Answer(Verdict verdict, long sequence, String reason) {
        static Answer of(Message reply) {
            WriteAnswer answer = WriteAnswer.of(reply);
            Verdict verdict = switch (answer.code()) {
                case SUCCESS -> Verdict.STORED;
                case DUPLICATE -> Verdict.DUPLICATE;
                case WRONG_LAST_SEQUENCE -> Verdict.OUTDATED;
                case UNHEARD -> Verdict.UNHEARD;
                case SUBJECT_IN_FLIGHT -> Verdict.BUSY;
                default -> Verdict.REFUSED;
            };
            return new Answer(verdict, answer.sequence(), answer.problem());
        }
    }

    interface Publisher {
        void publish(String subject, @Nullable String replyTo, Headers headers, byte[] body);
    }

    /** @param expected the room's last record; one that is not stored if the room has none */
    ShardWrite(SharedRoom room, RecordMark expected) {
        this.room = room;
        this.expected = expected;
    }

    /** Returns the key by which the shard recognizes a repetition. A message without an id gets one, for the node's own repetitions. */
    static UUID keyOf(Optional<String> id) {
        return id.map(text -> UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)))
                .orElseGet(UUID::randomUUID);
    }

    void addMessage(PeerMessage message, UUID key, long position, long time, boolean hasReceipt) {
        records.add(new ShardRecord(last().next(position, time, message.sizeIn(room.id())), hasReceipt, message));
        keys.add(key);
    }

    /** Adds a record without a message, after which the history goes on behind a position. */
    void addMarker(long position) {
        addMarker(last().next(position, 0, 0));
    }

    void addMarker(RecordMark mark) {
        records.add(ShardRecord.marker(mark));
        keys.add(UUID.randomUUID());
    }

    /** Marks the records as a part of an import that goes on. */
    void leaveUnfinished() {
        records.replaceAll(
                record -> new ShardRecord(record.mark().unfinished(), record.hasReceipt(), record.message()));
    }

    SharedRoom room() {
        return room;
    }

    RecordMark expected() {
        return expected;
    }

    RecordMark last() {
        return records.isEmpty() ? expected : records.get(records.size() - 1).mark();
    }

    int count() {
        return records.size();
    }

    long bytes() {
        return last().total() - expected.total();
    }

    boolean isFull() {
        return count() == MAX_RECORDS || bytes() >= MAX_BYTES;
    }

    /** Sends the records, as an atomic batch if there are several. */
    void send(Publisher publisher, String replyTo) {
        for (int i = 0; i < count(); i++) {
            boolean isLast = i == count() - 1;
            Headers headers = new Headers().put(PeerMessage.ID, Long.toHexString(expected.origin()) + keys.get(i));
            if (i == 0) {
                headers.put("Nats-Expected-Last-Subject-Sequence", String.valueOf(expected.sequence()));
            }
            if (count() > 1) {
                headers.put("Nats-Batch-Id", replyTo).put("Nats-Batch-Sequence", String.valueOf(i + 1));
                if (isLast) {
                    headers.put("Nats-Batch-Commit", "1");
                }
            }
            publisher.publish(
                    room.subject(),
                    isLast ? replyTo : null,
                    headers,
                    records.get(i).toBytes());
        }
    }
}
