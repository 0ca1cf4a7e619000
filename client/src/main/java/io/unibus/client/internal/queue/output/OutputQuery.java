package io.unibus.client.internal.queue.output;

import io.unibus.client.CallException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.presence.ServiceRights;
import io.unibus.client.internal.queue.record.WriterId;
import java.time.Duration;
import java.util.Map;

/**
 * A follower's request for the parts of a run.
 *
 * @param offset the number of parts to skip
 * @param isOver whether the ledger has ended the run, so that the worker must not wait for more
 */
record OutputQuery(RunKey run, long offset, boolean isOver) {
    /** The time for which a worker waits for a part, before it answers without one. */
    static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

    static String serviceOf(WriterId worker) {
        return ServiceRights.OUTPUT_PREFIX + worker.number();
    }

    /** Returns the call, which only the member that took the run may answer. */
    CallRequest to(WriterId worker) {
        return CallRequest.to(serviceOf(worker))
                .from(worker.sender())
                .header("job", run.job().toString())
                .header("token", Long.toString(run.token()))
                .header("offset", Long.toString(offset))
                .header("over", Boolean.toString(isOver))
                .timeout(LONGEST_WAIT.multipliedBy(isOver ? 1 : 2));
    }

    static OutputQuery of(Map<String, String> headers) {
        return new OutputQuery(
                new RunKey(BinaryId.parse(header(headers, "job", "[0-9a-f]{32}")), number(headers, "token")),
                number(headers, "offset"),
                Boolean.parseBoolean(headers.get("over")));
    }

    private static long number(Map<String, String> headers, String name) {
        return Long.parseLong(header(headers, name, "[0-9]{1,15}"));
    }

    private static String header(Map<String, String> headers, String name, String form) {
        String value = headers.getOrDefault(name, "");
        if (!value.matches(form)) {
            throw new CallException("invalid-query", "the header " + name + " must have the form " + form);
        }
        return value;
    }
}
