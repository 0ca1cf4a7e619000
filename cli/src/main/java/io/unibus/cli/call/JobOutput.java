package io.unibus.cli.call;

import io.unibus.client.CallException;
import io.unibus.client.job.JobRequest;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;

/** Collects the result of a job, and fails the job as soon as that is too large. */
final class JobOutput extends OutputStream {
    private final ByteArrayOutputStream collected = new ByteArrayOutputStream();

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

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

    byte[] bytes() {
        return collected.toByteArray();
    }
}
