package io.unibus.store.kv;

import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.impl.Headers;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.nats.AnswerCode;
import io.unibus.store.nats.ApiAnswer;
import io.unibus.store.nats.ApiSubjects;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes entries as JetStream publishes, one by one or as atomic batches. At most {@value #IN_FLIGHT} writes are in
 * flight; another write blocks its caller until one of them ends. The futures complete on threads that must not be
 * blocked. Thread-safe.
 *
 * <p>A write with a precondition is sent again when no answer comes, as happens when the leader changes. At most one of
 * these copies can succeed, since it makes the precondition of the others false. The answer to each copy still counts
 * until the operation timeout.
 */
public final class JetStreamWriter implements BucketWriter {
    private static final int IN_FLIGHT = 256;
    /** A copy that is not answered within this fraction of the timeout is followed by another. */
    private static final int COPIES = 4;

    private static final int CHECKS_PER_COPY = 8;
    private static final long SHORTEST_PAUSE_MILLIS = 5;
    private static final long LONGEST_PAUSE_MILLIS = 100;
    /**
     * The last copy is sent no later than this fraction of the timeout before its end: a later answer would leave the
     * outcome unknown.
     */
    private static final int LAST_COPY = 20;

    /**
     * The errors after which a write is sent again. The server that answers so did not take the write, but another one that leads now
     * may have.
     */
    private static final Set<AnswerCode> TRANSIENT = EnumSet.of(
            AnswerCode.TOO_FEW_SERVERS,
            AnswerCode.CLUSTER_UNAVAILABLE,
            AnswerCode.NOT_LEADER,
            AnswerCode.NO_RESOURCES,
            AnswerCode.DISABLED_FOR_ACCOUNT,
            AnswerCode.DISABLED,
            AnswerCode.STREAM_OFFLINE,
            AnswerCode.LAST_SEQUENCE_NOT_READY,
            AnswerCode.SUBJECT_IN_FLIGHT,
            AnswerCode.INCOMPLETE_BATCH,
            AnswerCode.TOO_MANY_BATCHES);

    private final RequestSender sender;
    private final TaskTimer timer;
    private final LongSupplier nanoTime;
    private final Duration timeout;
    private final LongConsumer onAcknowledged;
    private final Semaphore permits = new Semaphore(IN_FLIGHT);
    /** Copies of writes with a precondition, in the order in which they were sent. */
    private final Queue<Copy> copies = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean timerRunning = new AtomicBoolean();

    /**
     * Creates the writer.
     *
     * @param timeout the operation timeout: how long a write may take with all its attempts
     */
    public JetStreamWriter(ConnectionSource connections, TaskTimer timer, LongSupplier nanoTime, Duration timeout) {
        this(connections, timer, nanoTime, timeout, begun -> {});
    }

    /**
     * Creates a writer that reports its successes.
     *
     * @param onAcknowledged gets the {@code nanoTime} at which each acknowledged write began; must not block
     */
    public JetStreamWriter(
            ConnectionSource connections,
            TaskTimer timer,
            LongSupplier nanoTime,
            Duration timeout,
            LongConsumer onAcknowledged) {
        this.sender = new RequestSender(connections);
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.timeout = timeout;
        this.onAcknowledged = onAcknowledged;
    }

    /** Returns the number of writes that are not answered yet. */
    int underWay() {
        return IN_FLIGHT - permits.availablePermits();
    }

    @Override
    public CompletableFuture<OptionalLong> put(KvBucket bucket, String key, byte[] value, Precondition precondition) {
        return write(new Write(bucket, List.of(new BatchPut(key, value, precondition))));
    }

    @Override
    public CompletableFuture<OptionalLong> delete(KvBucket bucket, String key, Precondition precondition) {
        return write(new Write(bucket, List.of(BatchPut.removal(key, precondition))));
    }

    @Override
    public CompletableFuture<OptionalLong> putAll(KvBucket bucket, List<BatchPut> puts) {
        if (puts.isEmpty() || puts.size() > MAX_BATCH_SIZE) {
            throw new IllegalArgumentException("a batch has 1 to " + MAX_BATCH_SIZE + " puts, not " + puts.size());
        }
        return write(new Write(bucket, puts));
    }

    @Override
    public CompletableFuture<OptionalLong> purge(KvBucket bucket, String keys) {
        byte[] filter = ("{\"filter\":\"" + bucket.subject(keys) + "\"}").getBytes(StandardCharsets.UTF_8);
        return sender.send(ApiSubjects.PURGE + bucket.stream(), filter, timeout).thenApply(JetStreamWriter::purged);
    }

    private static OptionalLong purged(RequestOutcome outcome) {
        if (outcome instanceof RequestOutcome.Answered answered) {
            ApiAnswer purge = ApiAnswer.parse(answered.message().getData());
            if (purge.code() == AnswerCode.NOT_JSON) {
                throw new StoreUnavailableException("no server confirmed a purge: " + purge.problem(), null);
            }
            return purge.isSuccess() ? OptionalLong.of(purge.json().number("purged")) : OptionalLong.empty();
        }
        throw new StoreUnavailableException("no server confirmed a purge: " + outcome, null);
    }

    private static Headers headers(Precondition precondition) {
        Headers headers = new Headers();
        if (precondition instanceof Precondition.KeyAt key) {
            headers.put("Nats-Expected-Last-Subject-Sequence", Long.toString(key.revision()));
        } else if (precondition instanceof Precondition.BucketAt bucket) {
            headers.put("Nats-Expected-Last-Sequence", Long.toString(bucket.revision()));
        }
        return headers;
    }

    private CompletableFuture<OptionalLong> write(Write write) {
        try {
            if (!permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                return CompletableFuture.failedFuture(write.unavailable("too many writes are in flight"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableFuture.failedFuture(write.unavailable("interrupted while it waited to be sent"));
        }
        write.send("it could not be sent in time");
        return write.result.whenComplete((revision, failure) -> permits.release());
    }

    /**
     * One copy of a write.
     *
     * @param due when another copy may follow, in nanoseconds of the monotonic clock
     */
    private record Copy(Write write, int number, long due) {}

    /**
     * Schedules the retry of a copy. All copies share one timer, since a timer for each would cost as much as the
     * write.
     */
    private void scheduleRetry(Copy copy) {
        copies.add(copy);
        if (timerRunning.compareAndSet(false, true)) {
            scheduleCheck();
        }
    }

    private void scheduleCheck() {
        timer.after(timeout.dividedBy(COPIES * CHECKS_PER_COPY), this::checkOverdueCopies);
    }

    private void checkOverdueCopies() {
        long now = nanoTime.getAsLong();
        for (Copy first = copies.peek();
                first != null && (first.write().result.isDone() || now - first.due() >= 0);
                first = copies.peek()) {
            copies.remove();
            first.write().copyOverdue(first.number());
        }
        timerRunning.set(false);
        if (!copies.isEmpty() && timerRunning.compareAndSet(false, true)) {
            scheduleCheck();
        }
    }

    /** One write, of one entry or of a batch, with all its copies. */
    private final class Write {
        private final KvBucket bucket;
        private final List<BatchPut> puts;
        private final boolean repeatable;
        private final long begun = nanoTime.getAsLong();
        private final long deadline = begun + timeout.toNanos();
        private final CompletableFuture<OptionalLong> result = new CompletableFuture<>();
        private final AtomicInteger sent = new AtomicInteger();
        /** The number of copies whose outcome is unknown. */
        private final AtomicInteger open = new AtomicInteger();

        private volatile long pause = SHORTEST_PAUSE_MILLIS;
        /** The number of the copy that failed and will be followed by another after a pause. */
        private volatile int pausedAfter;

        Write(KvBucket bucket, List<BatchPut> puts) {
            this.bucket = bucket;
            this.puts = List.copyOf(puts);
            this.repeatable = puts.stream().anyMatch(put -> put.precondition() != Precondition.NOTHING);
        }

        /**
         * Returns the messages of one copy. Each copy of a batch gets an id of its own, so that the server never mixes
         * two copies.
         */
        private List<RequestSender.Outgoing> messages() {
            String batch = puts.size() == 1 ? "" : NUID.nextGlobal();
            List<RequestSender.Outgoing> messages = new ArrayList<>(puts.size());
            for (BatchPut put : puts) {
                Headers headers = headers(put.precondition());
                if (put.isRemoval()) {
                    headers.put("KV-Operation", "DEL");
                }
                if (puts.size() > 1) {
                    headers.put("Nats-Batch-Id", batch);
                    headers.put("Nats-Batch-Sequence", Integer.toString(messages.size() + 1));
                    if (messages.size() + 1 == puts.size()) {
                        headers.put("Nats-Batch-Commit", "1");
                    }
                }
                messages.add(new RequestSender.Outgoing(
                        bucket.subject(put.key()), headers.isEmpty() ? null : headers, put.value()));
            }
            return messages;
        }

        /** Sends another copy, or fails the write when its time is over. */
        void send(String lastProblem) {
            long left = deadline - nanoTime.getAsLong();
            if (left <= 0) {
                giveUp(lastProblem);
            }
            if (result.isDone()) {
                return;
            }
            int copy = sent.incrementAndGet();
            open.incrementAndGet();
            sender.begin(messages(), Duration.ofNanos(left))
                    .thenAccept(outcome -> handleOutcome(copy, outcome))
                    .exceptionally(bug -> {
                        fail(unknown("the answer could not be read", bug));
                        return null;
                    });
            if (repeatable) {
                scheduleRetry(new Copy(this, copy, nanoTime.getAsLong() + Math.min(left, copyTimeout())));
            } else {
                timer.after(Duration.ofNanos(left), () -> copyOverdue(copy));
            }
        }

        private long copyTimeout() {
            return timeout.toNanos() / COPIES;
        }

        /**
         * Handles a copy that was not answered in time: sends another one or fails the write, unless another copy was
         * sent since or is scheduled.
         */
        private void copyOverdue(int copy) {
            if (result.isDone() || copy != sent.get() || copy == pausedAfter) {
                return;
            }
            String problem = "no answer within " + timeout.toMillis() + " ms";
            if (repeatable) {
                send(problem);
            } else {
                giveUp(problem);
            }
        }

        private void handleOutcome(int copy, RequestOutcome outcome) {
            if (outcome instanceof RequestOutcome.Answered answered) {
                handleAnswer(copy, answered.message());
            } else if (outcome instanceof RequestOutcome.NotTaken notTaken) {
                open.decrementAndGet();
                sendAfterPause(copy, notTaken.why());
            } else if (outcome instanceof RequestOutcome.Unanswered unanswered) {
                fail(unknown(unanswered.why(), null)); // the connection is closed, so no copy will be answered
            }
        }

        private void handleAnswer(int copy, Message message) {
            ApiAnswer answer = ApiAnswer.parse(message.getData());
            if (!answer.isSuccess()) {
                handleError(copy, answer);
                return;
            }
            long revision = answer.json().number("seq");
            if (revision <= 0 || !bucket.stream().equals(answer.json().text("stream"))) {
                fail(unknown("the answer is not an acknowledgement of " + bucket.stream(), null));
                return;
            }
            onAcknowledged.accept(begun);
            result.complete(OptionalLong.of(revision));
        }

        /**
         * Handles an error of the server. The copy still counts as open, since another server that leads now may have
         * taken the write. An answer that is not JSON counts as a fault of the server.
         */
        private void handleError(int copy, ApiAnswer error) {
            if (TRANSIENT.contains(error.code())) {
                sendAfterPause(copy, error.numberedProblem());
            } else if (error.code() == AnswerCode.WRONG_LAST_SEQUENCE) {
                result.complete(OptionalLong.empty());
            } else {
                boolean mayBeTaken = open.get() > 1 || error.isServerFault();
                fail(mayBeTaken ? unknown(error.numberedProblem(), null) : unavailable(error.numberedProblem()));
            }
        }

        /** Sends another copy after a pause, unless a later copy exists already. */
        private void sendAfterPause(int copy, String problem) {
            if (copy == sent.get()) {
                pausedAfter = copy;
                long millis = pause / 2 + ThreadLocalRandom.current().nextLong(pause);
                pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS);
                timer.after(Duration.ofMillis(millis), () -> sendIfTimeIsLeft(problem));
            }
        }

        private void sendIfTimeIsLeft(String problem) {
            long left = deadline - nanoTime.getAsLong();
            if (left < timeout.toNanos() / LAST_COPY) {
                timer.after(Duration.ofNanos(Math.max(left, 0)), () -> giveUp(problem));
            } else {
                send(problem);
            }
        }

        private void giveUp(String why) {
            fail(open.get() > 0 ? unknown(why, null) : unavailable(why));
        }

        private void fail(StoreException failure) {
            result.completeExceptionally(failure);
        }

        StoreUnavailableException unavailable(String why) {
            return new StoreUnavailableException(description() + " was not written: " + why + "; try again", null);
        }

        private OutcomeUnknownException unknown(String why, @Nullable Throwable cause) {
            return new OutcomeUnknownException(
                    description() + " may have been written or not: " + why + "; read before you try again", cause);
        }

        private String description() {
            String others = puts.size() == 1 ? "" : " and " + (puts.size() - 1) + " more";
            return "key " + puts.get(puts.size() - 1).key() + others + " of " + bucket.bucketName();
        }
    }
}
