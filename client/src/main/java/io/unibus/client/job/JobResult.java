package io.unibus.client.job;

import io.unibus.client.call.CallPart;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;

/** The result of a job. Immutable. */
public final class JobResult {
    private final Endpoint worker;
    private final int attempt;
    private final CallPart body;

    public JobResult(Endpoint worker, int attempt, CallPart body) {
        this.worker = worker;
        this.attempt = attempt;
        this.body = body;
    }

    /** Returns the member that has signed it. */
    public Endpoint worker() {
        return worker;
    }

    /** Returns the number of the attempt that made it, from 1. */
    public int attempt() {
        return attempt;
    }

    public MessageType type() {
        return body.type();
    }

    /** Returns a copy of its bytes. */
    public byte[] bytes() {
        return body.bytes();
    }

    /** Returns its bytes decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    public String text() {
        return body.text();
    }

    /** Returns the worker, and never the content. */
    @Override
    public String toString() {
        return "JobResult[" + worker + "]";
    }
}
