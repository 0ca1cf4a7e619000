package io.unibus.cluster;

import java.util.List;
import java.util.stream.Stream;

/** Lines that nats-server logs as errors and that a test provokes. */
public final class ServerErrors {
    /** The port of a child that died was taken before the next one began. */
    public static final String PORT_TAKEN = "Error listening on port";

    /**
     * The errors of a server that lost its disk, when it gives up catching up because much is written or the leader is
     * lost. It then begins anew from a snapshot.
     */
    private static final List<String> CATCHING_UP_ANEW =
            List.of("catchup failed, too many retries", "catchup aborted, no leader for stream");

    private ServerErrors() {}

    /** Returns the errors that a healthy cluster logs when nodes come and go. */
    static List<String> ofClusters() {
        return Stream.concat(
                        Stream.of("Error trying to connect to route", "Error flushing: ", "Stale Connection"),
                        CATCHING_UP_ANEW.stream())
                .toList();
    }
}
