package io.unibus.testing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.Identity;
import io.unibus.client.call.CallPart;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSleepException;
import io.unibus.client.job.StepRun;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;

/** A job of the service {@code test} that runs a handler without a node. Set it up before the handler runs. It keeps its steps from one run to the next. */
public final class FakeJob implements IncomingJob {
    private static final CallPart EMPTY = new CallPart(MessageType.TEXT, new byte[0]);
    private static final int MAX_STEPS = 1_000;
    private static final int MAX_LENGTH = 256;

    private final JobContent content;
    private String id = randomId();
    private JobRequest options = JobRequest.to("test");
    private int attempt = 1;
    private Endpoint submitter = Identity.generate(new SecureRandom()).endpoint();
    private MemberName submitterName = MemberName.of("alice");
    private volatile CallPart result = EMPTY;
    private volatile StepRun stepRun = new StepRun(this);

    @GuardedBy("this")
    private final Map<String, CallPart> steps = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<String, Duration> sleeps = new LinkedHashMap<>();

    @GuardedBy("this")
    private final List<String> reports = new ArrayList<>();

    @GuardedBy("this")
    private Optional<CallException> cancellation = Optional.empty();

    @GuardedBy("this")
    private Optional<Thread> thread = Optional.empty();

    @GuardedBy("this")
    private boolean isAsleep;

    /** Creates a job with text. */
    public FakeJob(String text) {
        this(new CallPart(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Creates a job with content of any type. */
    public FakeJob(CallPart content) {
        this(JobContent.of(content.type(), content.bytes()));
    }

    /** Creates a job with content of any size. As in a queue, a large one has a file id, and may be too large for {@link #bytes}. */
    public FakeJob(JobContent content) {
        this.content = content.size() > JobRequest.MAX_BYTES
                ? JobContent.stored(content.type(), content.size(), randomId(), content::stream)
                : content;
    }

    private static String randomId() {
        return UUID.randomUUID().toString().replace("-", "");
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

    /** Sets a header. */
    public FakeJob header(String name, String value) {
        options = options.header(name, value);
        return this;
    }

    /** Sets the text that an earlier attempt has stored for a step. */
    public FakeJob storedStep(String name, String text) {
        storeStep(name, MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    /**
     * Runs a handler on this thread, and returns its result. After a sleep, it runs the handler again at once.
     *
     * @throws CallException {@code abandoned} if the handler gives up or hands the job back, or the code of a cancellation
     * @throws Exception what the handler throws
     */
    public CallPart run(JobHandler handler) throws Exception {
        try {
            do {
                begin();
                try {
                    handler.handle(this);
                } catch (Exception e) {
                    if (!isCancelled()) {
                        throw e;
                    }
                } finally {
                    stepRun.finish();
                }
            } while (wake());
            requireRunning();
            return result;
        } finally {
            end();
        }
    }

    private synchronized void begin() {
        requireRunning();
        result = EMPTY;
        stepRun = new StepRun(this);
        thread = Optional.of(Thread.currentThread());
    }

    private synchronized boolean wake() {
        boolean wasAsleep = isAsleep;
        isAsleep = false;
        return wasAsleep;
    }

    private synchronized void end() {
        if (cancellation.isPresent()) {
            boolean unused = Thread.interrupted();
        }
        stepRun = new StepRun(this);
        thread = Optional.empty();
        cancellation = Optional.empty();
        isAsleep = false;
    }

    private void requireRunning() {
        cancellation().ifPresent(reason -> {
            throw reason;
        });
    }

    /** Interrupts the handler, as a queue does when its job is cancelled. Any thread may call it. */
    public void cancel() {
        cancel(CallException.CANCELLED);
    }

    /** Interrupts the handler with another code, such as {@code time-limit}. */
    public synchronized void cancel(String code) {
        cancellation = Optional.of(new CallException(code, "the attempt was cancelled"));
        thread.ifPresent(Thread::interrupt);
    }

    /** Returns the values of the stored steps, in their order. */
    public synchronized Map<String, CallPart> steps() {
        Map<String, CallPart> values = new LinkedHashMap<>(steps);
        values.keySet().removeAll(sleeps.keySet());
        return values;
    }

    /** Returns the sleeps so far, in their order. */
    public synchronized Map<String, Duration> sleeps() {
        return new LinkedHashMap<>(sleeps);
    }

    /** Returns the texts that the handler has given to {@link #progress}. */
    public synchronized List<String> reports() {
        return List.copyOf(reports);
    }

    @Override
    public Map<String, String> headers() {
        return options.headers();
    }

    @Override
    public synchronized void progress(String text) {
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_LENGTH) {
            throw new MalformedException("progress", "it has at most 256 bytes: store larger values as steps");
        }
        reports.add(text);
    }

    @Override
    public synchronized Optional<CallPart> findStep(String name) {
        if (name.isEmpty() || name.length() > MAX_LENGTH) {
            throw new MalformedException("step", "it must have 1 to 256 characters of Unicode");
        }
        requireRunning();
        return Optional.ofNullable(steps.get(name));
    }

    @Override
    public synchronized CallPart storeStep(String name, MessageType type, byte[] bytes) {
        if (findStep(name).isEmpty() && steps.size() >= MAX_STEPS) {
            throw new CallException("too-many-steps", "a job has at most 1000 steps: go on in a new job");
        }
        return steps.computeIfAbsent(name, first -> limited(type, bytes));
    }

    @Override
    public String step(String name, Callable<String> work) throws Exception {
        return stepRun.step(name, work);
    }

    @Override
    public void sleep(String name, Duration duration) {
        stepRun.sleep(name, duration);
    }

    @Override
    public synchronized void storeSleep(String name, Duration duration) {
        JobRequest unused = options.delay(duration); // a sleep has the range of a delay
        if (findStep(name).isEmpty()) {
            storeStep(name, MessageType.BYTES, new byte[0]);
            sleeps.put(name, duration);
            isAsleep = true;
            throw new JobSleepException(Instant.now().plus(duration));
        }
        if (!sleeps.containsKey(name)) {
            throw new MalformedException(
                    "step", "a step of this job has the name of this sleep: give each a name of its own");
        }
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
    public JobContent content() {
        return content;
    }

    @Override
    public byte[] bytes() {
        return content.bytes();
    }

    @Override
    public boolean isCancelled() {
        return cancellation().isPresent();
    }

    @Override
    public synchronized Optional<CallException> cancellation() {
        return isAsleep ? Optional.of(new CallException(CallException.CANCELLED, "the job sleeps")) : cancellation;
    }

    @Override
    public synchronized void giveUp() {
        cancellation = cancellation.or(
                () -> Optional.of(new CallException(CallException.ABANDONED, "the handler has given the job up")));
    }

    @Override
    public void reply(MessageType type, byte[] bytes) {
        result = new CallPart(type, bytes.clone());
    }

    /** {@inheritDoc} This fake reads it at once, and keeps it in memory. */
    @Override
    public void replyWith(JobContent reply) {
        try (InputStream in = reply.stream()) {
            result = new CallPart(reply.type(), in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static CallPart limited(MessageType type, byte[] bytes) {
        if (bytes.length > JobRequest.MAX_BYTES) {
            throw new CallException(
                    CallException.TOO_LARGE,
                    "the value has " + bytes.length + " bytes, more than " + JobRequest.MAX_BYTES);
        }
        return new CallPart(type, bytes.clone());
    }
}
