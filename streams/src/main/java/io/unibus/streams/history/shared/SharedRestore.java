package io.unibus.streams.history.shared;

import io.nats.client.impl.Headers;
import io.unibus.store.kv.Deadline;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.SnapshotMessage;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Writes a history into a shard, with the positions and times of its messages. Use it once, in one thread. */
public final class SharedRestore {
    private final ShardStreams streams;
    private final SharedRoom room;
    private final Supplier<Deadline> deadlines;
    private final Instant recent = Instant.now().minus(ShardStreams.DUPLICATE_WINDOW);
    private final Set<String> recentIds = new HashSet<>();

    /** @param deadlines returns the deadline of the next request */
    public SharedRestore(ShardStreams streams, SharedRoom room, Supplier<Deadline> deadlines) {
        this.streams = streams;
        this.room = room;
        this.deadlines = deadlines;
    }

    /**
     * Writes the messages, after which the history goes on behind a position.
     *
     * @return false if the room has other records
     * @throws StreamUnavailableException when the servers do not take them
     */
    public boolean run(HistorySource.Messages messages, long last) {
        Optional<SnapshotMessage> next = messages.next();
        Optional<RecordMark> head = Optional.of(
                RecordMark.before(next.map(SnapshotMessage::position).orElse(last + 1)));
        do {
            ShardWrite write = new ShardWrite(room, head.get());
            for (; next.isPresent() && !write.isFull(); next = messages.next()) {
                add(next.get(), write);
            }
            if (next.isPresent()) {
                write.leaveUnfinished();
            } else if (write.count() == 0 || write.last().position() < last) {
                write.addMarker(last);
            }
            head = streams.append(write, deadlines.get());
        } while (head.isPresent() && next.isPresent());
        return head.isPresent();
    }

    /** Adds a message. Only a recent id counts for duplicates: older ones may occur twice. */
    private void add(SnapshotMessage message, ShardWrite write) {
        Headers headers = new Headers();
        message.id().ifPresent(id -> headers.put(PeerMessage.ID, id));
        write.addMessage(
                PeerMessage.of(headers, message.data()),
                ShardWrite.keyOf(message.id().filter(id -> message.storedAt().isAfter(recent) && recentIds.add(id))),
                message.position(),
                message.storedAt().toEpochMilli(),
                /* hasReceipt= */ false);
    }
}
