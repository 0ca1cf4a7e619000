package io.unibus.client.job;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Instant;
import java.util.Optional;

/**
 * A job and how far it has come.
 *
 * @param attempts the number of times that a worker has taken it
 * @param submitted by the submitter's clock
 * @param worker the member that took it last
 * @param error the code of a job that has failed or expired
 */
public record JobInfo(
        String id,
        String service,
        Optional<String> key,
        State state,
        int attempts,
        int maxAttempts,
        Instant submitted,
        Endpoint submitter,
        Optional<MemberName> submitterName,
        Optional<Endpoint> worker,
        Optional<MemberName> workerName,
        Optional<String> error) {
    /** The states of a job. The last three are final. */
    public enum State {
        /** No worker has taken it. */
        WAITING,
        /** A worker has taken it. If that one has died, another takes it when the lease is over. */
        RUNNING,
        DONE,
        /** Its handler has thrown, or each attempt has lost its worker. */
        FAILED,
        /** It has left the history without a result. */
        EXPIRED
    }
}
