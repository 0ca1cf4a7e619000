package io.unibus.testing;

import io.unibus.client.CallException;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.MalformedException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * The checks that a queue makes. They use only constants of {@code QueueLimits}, which the compiler copies: the client's module
 * does not export that class.
 */
final class FakeLimits {
    private static final int MAX_NAME_LENGTH = 256;

    private FakeLimits() {}

    static String requireName(String what, String name) {
        if (name.isEmpty()
                || name.length() > MAX_NAME_LENGTH
                || !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
            throw new MalformedException(what, "it must have 1 to 256 characters of Unicode");
        }
        return name;
    }

    static void requireDelay(Duration delay) {
        JobRequest.to("test").delay(delay); // checks the delay
    }

    static UnsupportedOperationException unsupported(String method) {
        return new UnsupportedOperationException("a FakeQueue does not support " + method
                + ", since it only records and runs jobs: test this with the queue of a TestBus");
    }

    /** Returns a copy of a signal, a value or a part of live output. */
    static byte[] copyOfSmall(String what, byte[] bytes) {
        if (bytes.length > QueueLimits.MAX_SMALL_BYTES) {
            throw new CallException(
                    CallException.TOO_LARGE, what + " has at most 64 KiB, not " + bytes.length + " bytes: split it");
        }
        return bytes.clone();
    }
}
