package io.unibus.testing;

import io.unibus.client.CallException;
import io.unibus.client.Identity;
import io.unibus.client.call.CallPart;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.UUID;

/** A job of the service {@code test} that runs a handler without a node. Set it up before the handler runs. */
public final class FakeJob implements IncomingJob {
    private static final CallPart EMPTY = new CallPart(MessageType.TEXT, new byte[0]);

    private final CallPart content;
    private String id = UUID.randomUUID().toString().replace("-", "");
    private int attempt = 1;
    private Endpoint submitter = Identity.generate(new SecureRandom()).endpoint();
    private MemberName submitterName = MemberName.of("alice");
    private volatile CallPart result = EMPTY;
    private volatile boolean givenUp;

    /** Creates a job with text. */
    public FakeJob(String text) {
        this(new CallPart(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Creates a job with content of any type. */
    public FakeJob(CallPart content) {
        this.content = content;
    }

    /** Sets the id, which is random by default. */
    public FakeJob id(String id) {
        this.id = id;
        return this;
    }

    @Override
    public String id() {
        return id;
    }

    /** Sets the number of the attempt, which is 1 by default. */
    public FakeJob attempt(int attempt) {
        this.attempt = attempt;
        return this;
    }

    @Override
    public int attempt() {
        return attempt;
    }

    /** Sets the submitter's name, which is {@code alice} by default. */
    public FakeJob name(String name) {
        submitterName = MemberName.of(name);
        return this;
    }

    /** Sets the submitter's endpoint. */
    public FakeJob endpoint(Endpoint endpoint) {
        submitter = endpoint;
        return this;
    }

    /**
     * Runs a handler on this thread, and returns its result.
     *
     * @throws CallException {@code abandoned} if the handler gives up
     * @throws Exception what the handler throws
     */
    public CallPart run(JobHandler handler) throws Exception {
        result = EMPTY;
        givenUp = false;
        handler.handle(this);
        if (givenUp) {
            throw new CallException(CallException.ABANDONED, "the handler has given the job up");
        }
        return result;
    }

    @Override
    public String service() {
        return "test";
    }

    @Override
    public Endpoint submitter() {
        return submitter;
    }

    @Override
    public Optional<MemberName> submitterName() {
        return Optional.of(submitterName);
    }

    @Override
    public MessageType type() {
        return content.type();
    }

    @Override
    public byte[] bytes() {
        return content.bytes();
    }

    @Override
    public boolean isCancelled() {
        return givenUp;
    }

    @Override
    public void giveUp() {
        givenUp = true;
    }

    @Override
    public void reply(MessageType type, byte[] bytes) {
        if (bytes.length > JobRequest.MAX_BYTES) {
            throw new CallException(
                    CallException.TOO_LARGE,
                    "the result has " + bytes.length + " bytes, more than " + JobRequest.MAX_BYTES);
        }
        result = new CallPart(type, bytes.clone());
    }
}
