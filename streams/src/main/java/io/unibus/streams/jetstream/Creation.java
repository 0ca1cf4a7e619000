package io.unibus.streams.jetstream;

import java.util.function.IntFunction;

/** The outcomes of a request to create a stream. */
public enum Creation {
    /** The stream exists, whoever created it. The request has stored no message. */
    EXISTS,
    /** A restore has created the stream with its messages. */
    RESTORED,
    /** The cluster has too few servers for this number of replicas. */
    TOO_FEW_SERVERS;

    /**
     * Creates a stream with the wanted number of replicas. If servers are missing, it gets fewer, but at least a majority of that
     * number: an acknowledged message then survives the loss of any single server, as a write to the store does.
     *
     * @throws StreamUnavailableException when there are too few servers even for that
     */
    public static Creation withMajorityOf(int wanted, IntFunction<Creation> withReplicas) {
        for (int count = wanted; count > wanted / 2; count--) {
            Creation outcome = withReplicas.apply(count);
            if (outcome != TOO_FEW_SERVERS) {
                return outcome;
            }
        }
        throw new StreamUnavailableException("too few servers run, or have enough disk space for it");
    }
}
