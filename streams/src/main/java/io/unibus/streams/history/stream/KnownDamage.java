package io.unibus.streams.history.stream;

import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.damage.StreamLoss;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.StreamStatus;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.Optional;

/** Applies what is known of damaged disks to the reads of one stream. Thread-safe. */
public record KnownDamage(StreamDamage all, String stream) {
    /**
     * The number of requests for a record after which it counts as lost. Each goes to a random replica, so all miss a certain one of
     * three in four of a billion cases.
     */
    public static final int ASKS = 48;

    public void suspect() {
        all.suspect(stream);
    }

    /** Returns whether some replica is damaged. */
    public boolean exists() {
        return !all.damagedNodes(stream).isEmpty() || all.lossOf(stream).isPresent();
    }

    /** Returns whether a replica is damaged while another may be whole. Nothing that is missing counts as lost then. */
    public boolean isCurable() {
        return !all.damagedNodes(stream).isEmpty() && all.lossOf(stream).isEmpty();
    }

    /** Returns the loss of the stream, if it may include records. */
    public Optional<StreamLoss> loss() {
        return all.lossOf(stream).filter(loss -> loss.first() <= loss.last());
    }

    /** Returns a state, and throws {@link StreamUnavailableException} if it is that of a damaged leader which a whole one can replace. */
    public StreamStatus believe(StreamStatus status) {
        if (isCurable() && all.damagedNodes(stream).contains(status.leader())) {
            throw new StreamUnavailableException("the damaged replica on " + status.leader() + " leads " + stream);
        }
        return status;
    }

    /** Throws as {@link #believe} does. It sends a request only while the damage is curable. */
    public void requireWholeLeader(JetStreamClient client, Duration limit) {
        if (isCurable()) {
            believe(client.status(stream, limit));
        }
    }
}
