package io.unibus.client.job;

import io.unibus.client.call.CallPart;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The result of a job. Immutable. */
public final class JobResult {
    private final Endpoint worker;
    private final int attempt;
    private final JobContent body;

    public JobResult(Endpoint worker, int attempt, CallPart body) {
        this(worker, attempt, JobContent.of(body.type(), body.bytes()));
    }

    public JobResult(Endpoint worker, int attempt, JobContent body) {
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

    public JobContent content() {
        return body;
    }

    /** Opens it, as {@link JobContent#stream} does. */
    public InputStream stream() {
        return body.stream();
    }

    /** Returns a copy of its bytes, as {@link JobContent#bytes} does. */
    public byte[] bytes() {
        return body.bytes();
    }

    /** Returns its bytes decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    public String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    /** Returns the value of its JSON, as {@link JobContent#json} does. */
    public <T> T json(JsonCodec<T> codec) {
        return body.json(codec);
    }

    /** Returns the worker, and never the content. */
    @Override
    public String toString() {
        return "JobResult[" + worker + "]";
    }
}
