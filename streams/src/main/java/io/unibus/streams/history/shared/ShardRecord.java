package io.unibus.streams.history.shared;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;

/**
 * A record in a shard. It is stored as the version (1 byte), the flags (1), origin, start, position, time and total
 * (8 each), the size (4), the length of the header block (4), that block and the data. Numbers are big endian.
 *
 * @param hasReceipt false for a marker, and for a message that an import has written
 */
record ShardRecord(RecordMark mark, boolean hasReceipt, PeerMessage message) {
    private static final byte VERSION = 1;
    private static final int HAS_RECEIPT = 1;
    private static final int IS_UNFINISHED = 2;
    private static final int FIXED_BYTES = 2 + 5 * Long.BYTES + 2 * Integer.BYTES;

    static ShardRecord marker(RecordMark mark) {
        return new ShardRecord(mark, false, PeerMessage.NONE);
    }

    /** @throws StreamUnavailableException when the bytes have another form */
    static ShardRecord parse(long sequence, byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int headers = bytes.length < FIXED_BYTES ? -1 : in.getInt(FIXED_BYTES - Integer.BYTES);
        if (headers < 0 || headers > bytes.length - FIXED_BYTES || in.get() != VERSION) {
            throw new StreamUnavailableException(
                    "record " + sequence + " of a shared stream is damaged, or of a newer release");
        }
        byte flags = in.get();
        return new ShardRecord(
                new RecordMark(
                        sequence,
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        in.getInt(),
                        (flags & IS_UNFINISHED) != 0),
                (flags & HAS_RECEIPT) != 0,
                new PeerMessage(
                        Arrays.copyOfRange(bytes, FIXED_BYTES, FIXED_BYTES + headers),
                        Arrays.copyOfRange(bytes, FIXED_BYTES + headers, bytes.length)));
    }

    /** Parses a record that a shard has republished. */
    static ShardRecord parse(Message stored) {
        Headers headers = Objects.requireNonNull(stored.getHeaders());
        return parse(Long.parseLong(Objects.requireNonNull(headers.getLast("Nats-Sequence"))), stored.getData());
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(FIXED_BYTES + message.headerBlock().length + message.data().length)
                .put(VERSION)
                .put((byte) ((hasReceipt ? HAS_RECEIPT : 0) | (mark.isUnfinished() ? IS_UNFINISHED : 0)))
                .putLong(mark.origin())
                .putLong(mark.start())
                .putLong(mark.position())
                .putLong(mark.time())
                .putLong(mark.total())
                .putInt(mark.size())
                .putInt(message.headerBlock().length)
                .put(message.headerBlock())
                .put(message.data())
                .array();
    }

    StreamRecord toHistoryRecord() {
        return new StreamRecord(
                mark.position(),
                Instant.ofEpochMilli(mark.time()),
                StreamRecord.idIn(message.headers()),
                message.data());
    }

    /** Returns the headers with which the room's own stream would republish the message. */
    Headers receiptHeaders(RoomId room) {
        return message.headers()
                .add("Nats-Stream", BusSubjects.historyStream(room))
                .add("Nats-Subject", BusSubjects.written(room))
                .add("Nats-Sequence", String.valueOf(mark.position()))
                .add("Nats-Time-Stamp", Instant.ofEpochMilli(mark.time()).toString())
                .add("Nats-Last-Sequence", String.valueOf(mark.position() == mark.start() ? 0 : mark.position() - 1));
    }
}
