package io.unibus.client.job;

import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import java.util.List;

/** Thrown when {@link JobQueue#submitAll} has stopped before the end of its list. */
public final class BulkSubmitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<JobHandle> accepted;
    private final ClientException reason;

    public BulkSubmitException(List<JobHandle> accepted, ClientException reason) {
        super("only the first " + accepted.size() + " jobs were accepted: " + reason.getMessage(), reason);
        this.accepted = List.copyOf(accepted);
        this.reason = reason;
    }

    /** Returns the jobs that were stored, which are the first ones of the list. */
    public List<JobHandle> accepted() {
        return accepted;
    }

    /** Returns the failure of the next job. After an {@link OutcomeUnknownException}, any later jobs may be stored too. */
    public ClientException reason() {
        return reason;
    }
}
