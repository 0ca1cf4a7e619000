package io.unibus.client.job;

import io.unibus.client.call.CallPart;
import io.unibus.client.call.CallRequest;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobLimits;
import io.unibus.protocol.message.MessageLimits;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The service, content and options of a job. Immutable: each option returns a new request.
 *
 * <pre>{@code
 * room.jobs().submit(JobRequest.to("transcribe").text(url).key("episode-12").attempts(3))
 * }</pre>
 */
public final class JobRequest {
    /** The most bytes of a job's content or result that a record holds: 896 KiB. A queue stores larger ones as files. */
    public static final int MAX_BYTES = JobLimits.MAX_CONTENT_BYTES;

    private static final Duration DEFAULT_LEASE = Duration.ofSeconds(60);
    private static final int DEBOUNCES_IN_MAX_DELAY = 10;

    /** The values of a request. They change only before the request that holds them is made. */
    private static final class Options {
        JobContent body = JobContent.of(MessageType.TEXT, new byte[0]);
        Optional<String> key = Optional.empty();
        boolean rerunsExpired;
        Duration lease = DEFAULT_LEASE;
        OptionalInt attempts = OptionalInt.empty();
        Optional<Duration> delay = Optional.empty();
        Optional<Instant> at = Optional.empty();
        int priority;
        int inlineLimit = MAX_BYTES;
        Optional<String> group = Optional.empty();
        Optional<Duration> timeLimit = Optional.empty();
        Optional<Duration> backoff = Optional.empty();
        Optional<Duration> timeout = Optional.empty();
        Map<String, String> headers = Map.of();
        Optional<String> tenant = Optional.empty();
        Map<String, String> tags = Map.of();
        IfBusy ifBusy = IfBusy.WAIT;
        Optional<Duration> maxDelay = Optional.empty();
        Optional<Duration> usualMaxDelay = Optional.empty();
    }

    private final String service;
    private final Options options;

    private JobRequest(String service, Options options) {
        this.service = service;
        this.options = options;
    }

    private JobRequest with(Consumer<Options> change) {
        Options next = new Options();
        next.body = options.body;
        next.key = options.key;
        next.rerunsExpired = options.rerunsExpired;
        next.lease = options.lease;
        next.attempts = options.attempts;
        next.delay = options.delay;
        next.at = options.at;
        next.priority = options.priority;
        next.group = options.group;
        next.timeLimit = options.timeLimit;
        next.backoff = options.backoff;
        next.timeout = options.timeout;
        next.headers = options.headers;
        next.inlineLimit = options.inlineLimit;
        next.tenant = options.tenant;
        next.tags = options.tags;
        next.ifBusy = options.ifBusy;
        next.maxDelay = options.maxDelay;
        next.usualMaxDelay = options.usualMaxDelay;
        change.accept(next);
        return new JobRequest(service, next);
    }

    /**
     * Returns a request with empty text and a lease of 60 s. The worker chooses its attempts, 5 by default.
     *
     * @param service 1 to 64 characters of {@code A-Z a-z 0-9 . _ - /}
     * @throws MalformedException when it has another form, as do the options when their value is out of range
     */
    public static JobRequest to(String service) {
        return new JobRequest(MessageLimits.requireService(service), new Options());
    }

    /** Sets the content to text. */
    public JobRequest text(String text) {
        return bytes(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns this request with a value as its content, as {@link JobContent#ofJson} writes it. */
    public <T> JobRequest json(JsonCodec<T> codec, T value) {
        return content(JobContent.ofJson(codec, value));
    }

    /** Sets the content to a copy. */
    public JobRequest bytes(MessageType type, byte[] bytes) {
        return content(JobContent.of(type, bytes.clone()));
    }

    /** Sets the content to that of a local file, which is read when the job is submitted. */
    public JobRequest file(MessageType type, Path file) {
        return content(JobContent.of(type, file));
    }

    /** Sets the content, for example to the result of another job. */
    public JobRequest content(JobContent content) {
        return with(next -> next.body = content);
    }

    /**
     * Names the job among those of its service, in 1 to 256 characters. Submitting the key again, also after a restart, returns the
     * first job for as long as the queue remembers it. The managers of a service share their keys, and any other member has its own.
     */
    public JobRequest key(String name) {
        return with(next -> next.key = Optional.of(JobLimits.requireKey(name)));
    }

    /**
     * Makes a new job if the job of this {@linkplain #key(String) key} is done, and the queue no longer has its result. Submissions with
     * this option then share that new job, even at the same moment. Use it only for work that may be repeated.
     */
    public JobRequest rerunExpired(boolean reruns) {
        return with(next -> next.rerunsExpired = reruns);
    }

    public boolean rerunsExpired() {
        return options.rerunsExpired;
    }

    /**
     * Sets how long a worker may be silent before another takes the job, from 1 s to 24 h. It does not limit the handler: a
     * worker that lives renews its lease.
     */
    public JobRequest lease(Duration silence) {
        return with(next -> next.lease = JobLimits.requireLease(silence));
    }

    /** Sets how often the job is tried, from 1 to 1,000, whatever its worker would choose. */
    public JobRequest attempts(int most) {
        return with(next -> next.attempts = OptionalInt.of(JobLimits.requireAttempts(most)));
    }

    /** Lets the job wait for this long after its submission, in place of {@link #at(Instant)}. */
    public JobRequest delay(Duration wait) {
        return with(next -> {
            next.delay = Optional.of(QueueLimits.requireDelay(wait));
            next.at = Optional.empty();
        });
    }

    /** Lets the job wait until a time, in place of {@link #delay(Duration)}. A time in the past means now. */
    public JobRequest at(Instant time) {
        return with(next -> {
            next.at = Optional.of(QueueLimits.requireTime(time));
            next.delay = Optional.empty();
        });
    }

    /** Sets the priority, from -1,000,000 to 1,000,000. Higher ones start first, and the default is 0. */
    public JobRequest priority(int priority) {
        return with(next -> next.priority = QueueLimits.requirePriority(priority));
    }

    /** Puts the job into a group of its service, whose jobs run one at a time and in the order of their submission. */
    public JobRequest group(String name) {
        return with(next -> next.group = Optional.of(QueueLimits.requireName("group", name)));
    }

    /** Sets what happens if the job's {@linkplain #group(String) group} has a job that waits or runs. It goes with no key. */
    public JobRequest ifBusy(IfBusy choice) {
        return with(next -> {
            next.ifBusy = choice;
            if (choice != IfBusy.REPLACE) {
                next.maxDelay = Optional.empty();
                next.usualMaxDelay = Optional.empty();
            }
        });
    }

    /**
     * Runs only the last of a burst of jobs in a {@linkplain #group(String) group}, once no other has followed it for this long. It sets
     * {@link IfBusy#REPLACE}, this delay, and ten times that as the {@link #maxDelay(Duration)} unless that is set.
     */
    public JobRequest debounce(Duration quiet) {
        Duration bound = QueueLimits.requirePeriod("debounce", quiet).multipliedBy(DEBOUNCES_IN_MAX_DELAY);
        return delay(quiet)
                .ifBusy(IfBusy.REPLACE)
                .with(next -> next.usualMaxDelay = Optional.of(Collections.min(List.of(bound, QueueLimits.LONGEST))));
    }

    /** Makes a job that replaces others due at most this long after the submission of the first of them. */
    public JobRequest maxDelay(Duration bound) {
        return with(next -> next.maxDelay = Optional.of(QueueLimits.requirePeriod("max-delay", bound)));
    }

    /**
     * Names the customer whose job this is, in 1 to 256 characters. The tenants of a service take fair turns, and a worker can limit each
     * of them. Children inherit the tenant.
     */
    public JobRequest tenant(String name) {
        return with(next -> next.tenant = Optional.of(QueueLimits.requireName("tenant", name)));
    }

    /**
     * Sets one of up to 16 tags, by which the job can be found. Children inherit them.
     *
     * @param name 1 to 64 characters of {@code A-Z a-z 0-9 . _ - /}
     * @param value 1 to 256 characters
     */
    public JobRequest tag(String name, String value) {
        Map<String, String> tags = new TreeMap<>(options.tags);
        tags.put(name, value);
        return with(next -> next.tags = Collections.unmodifiableMap(QueueLimits.requireTags(tags)));
    }

    /** Limits each run of the handler. After that time it is interrupted, and the attempt fails as {@code time-limit}. */
    public JobRequest timeLimit(Duration limit) {
        return with(next -> next.timeLimit = Optional.of(QueueLimits.requirePeriod("time-limit", limit)));
    }

    /**
     * Sets the delay after the first failed attempt, 1 s by default. Later delays double up to one hour, and each varies by a
     * quarter. A first delay of more than an hour stays as it is.
     */
    public JobRequest backoff(Duration first) {
        return with(next -> next.backoff = Optional.of(QueueLimits.requirePeriod("backoff", first)));
    }

    /**
     * Limits the time for which {@code submit} waits. It then throws {@code UnreachableException} if the job is not stored and never will
     * be, or else {@code OutcomeUnknownException}. The shortest time-out in a list holds for all of {@code submitAll}. Children and
     * schedules ignore it.
     */
    public JobRequest timeout(Duration limit) {
        return with(next -> next.timeout = Optional.of(QueueLimits.requirePeriod("timeout", limit)));
    }

    public Optional<Duration> timeout() {
        return options.timeout;
    }

    /** Sets a header, such as {@code traceparent}, with the limits of {@link CallRequest#header}. */
    public JobRequest header(String name, String value) {
        Map<String, String> headers = new HashMap<>(options.headers);
        headers.put(name.toLowerCase(Locale.ROOT), value);
        return with(next -> next.headers = Map.copyOf(MessageLimits.requireHeaders(headers)));
    }

    /**
     * Makes a queue store a content of more bytes than this as a file, which only the job's worker downloads. The default and the most is
     * {@link #MAX_BYTES}.
     */
    public JobRequest inlineLimit(long bytes) {
        return with(next -> next.inlineLimit = QueueLimits.requireInlineLimit(bytes, MAX_BYTES));
    }

    public long inlineLimit() {
        return options.inlineLimit;
    }

    public String service() {
        return service;
    }

    /** Returns the content in memory, as {@link JobContent#bytes} does. */
    public CallPart body() {
        return new CallPart(options.body.type(), options.body.bytes());
    }

    public JobContent content() {
        return options.body;
    }

    public Optional<String> key() {
        return options.key;
    }

    public Duration lease() {
        return options.lease;
    }

    public int attempts() {
        return options.attempts.orElse(JobTerms.DEFAULT_ATTEMPTS);
    }

    /** Returns whether {@link #attempts(int)} was called. */
    public boolean hasChosenAttempts() {
        return options.attempts.isPresent();
    }

    public Optional<Duration> delay() {
        return options.delay;
    }

    public Optional<Instant> at() {
        return options.at;
    }

    public int priority() {
        return options.priority;
    }

    public Optional<String> group() {
        return options.group;
    }

    public IfBusy ifBusy() {
        return options.ifBusy;
    }

    public Optional<Duration> maxDelay() {
        return options.maxDelay.or(() -> options.usualMaxDelay);
    }

    public Optional<String> tenant() {
        return options.tenant;
    }

    /** Returns the tags, sorted by name. */
    public Map<String, String> tags() {
        return options.tags;
    }

    public Optional<Duration> timeLimit() {
        return options.timeLimit;
    }

    public Optional<Duration> backoff() {
        return options.backoff;
    }

    public Map<String, String> headers() {
        return options.headers;
    }

    /** Returns the service, and never key or content. */
    @Override
    public String toString() {
        return "JobRequest[" + service + "]";
    }
}
