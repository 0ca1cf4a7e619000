package io.unibus.cli.call;

import io.unibus.client.CallException;
import io.unibus.client.file.ContentSpool;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobRequest;
import java.io.IOException;

/** Collects the result of a job, and fails the job as soon as that is too large. */
final class JobOutput extends ReplyOutput {

    private final ContentSpool collected;
    private final boolean isInQueue;

    JobOutput(ContentSpool collected, boolean isInQueue) {
        this.collected = collected;
        this.isInQueue = isInQueue;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (!isInQueue && length > JobRequest.MAX_BYTES - collected.size()) {
            throw new CallException(
                    CallException.TOO_LARGE,
                    "the result of a job has at most " + JobRequest.MAX_BYTES + " bytes in this room: use a queue");
        }
        collected.write(bytes, offset, length);
    }

    JobContent content() {
        return JobContent.of(type(), collected.size(), collected::open);
    }
}
