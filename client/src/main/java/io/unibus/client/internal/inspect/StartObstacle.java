package io.unibus.client.internal.inspect;

import java.util.Optional;

/**
 * The reason for which a due job does not start.
 *
 * @param text a clause in lower case without a full stop. It may quote what a member has written, so escape it.
 * @param ahead the id of the first job of its group, if that is the reason
 */
public record StartObstacle(Kind kind, String text, Optional<String> ahead) {
    public enum Kind {
        NO_WORKER,
        BUSY,
        GROUP,
        RATE_LIMIT,
        PAUSED,
        TENANT_LIMIT,
        /** Workers have free slots and leave the job, as when they do not allow its submitter. */
        NOT_TAKEN
    }
}
