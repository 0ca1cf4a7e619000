package io.unibus.streams.history.shared;

import io.nats.client.impl.Headers;
import io.nats.client.support.IncomingHeadersProcessor;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import java.util.Locale;

/**
 * A message as its publisher sent it. Its headers are stored as data, or they would act on the shard.
 *
 * @param headerBlock the headers in the form of NATS; empty without any
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PeerMessage(byte[] headerBlock, byte[] data) {
    static final String ID = "Nats-Msg-Id";
    static final PeerMessage NONE = new PeerMessage(new byte[0], new byte[0]);

    /** The bytes that nats-server adds to a stored message, and to one with headers. */
    private static final int FRAMING = 30;

    private static final int HEADER_FRAMING = 4;

    /** Leaves out the headers of tracing, with which a receipt would make the server publish on any subject of {@code HISTORY}. */
    static PeerMessage of(Headers received, byte[] data) {
        Headers kept = new Headers(received);
        kept.remove(received.keySet().stream()
                .filter(name -> name.equals("Nats-Request-Info")
                        || name.toLowerCase(Locale.ROOT).startsWith("nats-trace-"))
                .toList());
        return new PeerMessage(kept.isEmpty() ? NONE.headerBlock : kept.getSerialized(), data);
    }

    /** Returns a copy of the headers. */
    Headers headers() {
        return headerBlock.length == 0
                ? new Headers()
                : new Headers(new IncomingHeadersProcessor(headerBlock).getHeaders());
    }

    /** Returns the size that the message would have in the room's own stream, so that both kinds keep the same messages. */
    int sizeIn(RoomId room) {
        int headers = headerBlock.length == 0 ? 0 : HEADER_FRAMING + headerBlock.length;
        return FRAMING + BusSubjects.written(room).length() + headers + data.length;
    }
}
