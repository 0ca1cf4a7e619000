package io.unibus.streams.history.stream;

import io.nats.client.api.Republish;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.SubjectTransform;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;

/**
 * Names the subjects on which the stream of a room listens. A message on {@code _W.<room>} reaches it in the account {@code HISTORY}
 * over a {@code OneWayLink}, is stored under {@code _W.<room>}, and republished on {@code _L.<room>}.
 *
 * <p>A stream that an earlier release has stored may be <i>direct</i> until it is converted: it listens on {@code _W.<room>} itself, which
 * the account imports. An import keeps the publisher's reply subject, on which the server publishes in {@code HISTORY} despite {@code
 * no_ack}: when the stream's queue is full, and in a cluster for a duplicate. And it keeps a header block that is too short for the server
 * to republish, which ends the server. The link replaces both.
 */
public final class HistorySubjects {
    private HistorySubjects() {}

    /** Returns the subject in {@code HISTORY} for one on which peers publish, which may have wildcards. */
    public static String oneWay(String written) {
        return "one-way." + written;
    }

    /** Sets the subjects in the configuration of a room's stream. */
    static StreamConfiguration.Builder applyTo(StreamConfiguration.Builder stream, RoomId room) {
        String written = BusSubjects.written(room);
        return stream.subjects(oneWay(written))
                .subjectTransform(new SubjectTransform(oneWay(written), written))
                .republish(Republish.builder()
                        .source(written)
                        .destination(BusSubjects.logged(room))
                        .build());
    }
}
