package io.unibus.cli.call;

import io.unibus.client.CallException;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobRequest;
import java.io.ByteArrayOutputStream;

/** Collects the result of a job, and fails the job as soon as that is too large. */
final class JobOutput extends ReplyOutput {
    private final ByteArrayOutputStream collected = new ByteArrayOutputStream();

    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (length > JobRequest.MAX_BYTES - collected.size()) {
            throw new CallException(
                    CallException.TOO_LARGE,
                    "the result of a job has at most " + JobRequest.MAX_BYTES
                            + " bytes: print a place to fetch it from");
        }
        collected.write(bytes, offset, length);
    }

    void replyTo(IncomingJob job) {
        job.reply(type(), collected.toByteArray());
    }
}
