package io.unibus.streams.history.stream;

import io.nats.client.api.Republish;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.SubjectTransform;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;

/**
 * The two ways on which a message on {@code _W.<room>} reaches the account {@code HISTORY}. The bus passes it on both, and
 * a stream listens to one. Either way the message is stored under {@code _W.<room>}, and republished on {@code _L.<room>}.
 */
public enum HistorySubjects {
    /**
     * The import of 0.1, whose nodes have no other. It keeps the publisher's reply subject, on which the server publishes in
     * {@code HISTORY} despite {@code no_ack}: when the stream's queue is full, and in a cluster for a duplicate. And it keeps
     * a header block that is too short for the server to republish, which ends the server.
     */
    DIRECT(""),
    /** The {@code OneWayLink}, which replaces both. */
    ONE_WAY("one-way.");

    private final String prefix;

    HistorySubjects(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the subject in {@code HISTORY} for one on which peers publish, which may have wildcards. */
    public String of(String written) {
        return prefix + written;
    }

    /** Sets the subjects in the configuration of a room's stream. */
    StreamConfiguration.Builder applyTo(StreamConfiguration.Builder stream, RoomId room) {
        String written = BusSubjects.written(room);
        return stream.subjects(of(written))
                .subjectTransform(this == DIRECT ? null : new SubjectTransform(of(written), written))
                .republish(Republish.builder()
                        .source(written)
                        .destination(BusSubjects.logged(room))
                        .build());
    }
}
