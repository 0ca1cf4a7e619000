package io.unibus.streams.damage;

import java.util.Optional;
import java.util.Set;

/** Tells the readers of streams what is known of damaged disks. No method waits. Thread-safe. */
public interface StreamDamage {
    /** Knows of no damage, and checks nothing. */
    StreamDamage NONE = new StreamDamage() {
        @Override
        public void suspect(String stream) {}

        @Override
        public Set<String> damagedNodes(String stream) {
            return Set.of();
        }

        @Override
        public Optional<StreamLoss> lossOf(String stream) {
            return Optional.empty();
        }
    };

    /** Makes all nodes check a stream soon, because a read of it looks wrong. Frequent calls cause no frequent checks. */
    void suspect(String stream);

    /** Returns the names of the nodes whose replica of a stream is damaged, or is being copied again. */
    Set<String> damagedNodes(String stream);

    /** Returns the loss of a stream that has no whole replica. On a single node, all damage is a loss. */
    Optional<StreamLoss> lossOf(String stream);
}
