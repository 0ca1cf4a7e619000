package io.unibus.store.kv;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.support.Status;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.nats.ApiAnswer;
import io.unibus.store.nats.ApiSubjects;
import io.unibus.store.nats.ServerJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads buckets with requests of the JetStream API. Each read makes several attempts within the operation timeout,
 * since an attempt may reach a server that has just died. Halfway through an attempt, a request for a single answer is sent again,
 * and the answer to either copy counts. Thread-safe; blocks.
 *
 * <p>Any replica answers a direct get, and a damaged one leaves out what it has lost. So while a replica of a bucket is
 * known to be damaged, all entries come from the leader, and only from one that is not damaged itself.
 */
public final class JetStreamReader implements BucketReader, StreamInspection {
    private static final int ATTEMPTS = 2;
    private static final long LONGEST_PAUSE_MILLIS = 20;
    private static final int PAGE_BYTES = 4 << 20;
    private static final Duration LONGEST_PAGE = Duration.ofSeconds(30);
    /** The most requests for a page that wait at the leader at a time. Its queue serves the whole JetStream API. */
    private static final int MAX_LEADER_REQUESTS = 64;

    private final ConnectionSource connections;
    private final RequestSender sender;
    private final LongSupplier nanoTime;
    private final Duration timeout;
    private final DamagedReplicas damage;

    public JetStreamReader(
            ConnectionSource connections, LongSupplier nanoTime, Duration timeout, DamagedReplicas damage) {
        this.damage = damage;
        this.connections = connections;
        this.sender = new RequestSender(connections);
        this.nanoTime = nanoTime;
        this.timeout = timeout;
    }

    /**
     * The result of one attempt.
     *
     * @param value the answer; null when the attempt failed
     * @param problem why it failed
     */
    private record Attempt<T>(@Nullable T value, String problem) {
        static <T> Attempt<T> of(T value) {
            return new Attempt<>(value, "");
        }

        static <T> Attempt<T> failed(String problem) {
            return new Attempt<>(null, problem);
        }
    }

    @Override
    public Optional<BucketEntry> readReplica(KvBucket bucket, String key) {
        return read(
                bucket,
                () -> repeat(
                        bucket, limit -> decodeDirect(bucket, ask(() -> requestReplica(bucket, key, limit), limit))),
                limit -> entryOfLeader(bucket, key, limit));
    }

    @Override
    public Map<String, BucketEntry> readReplica(KvBucket bucket, Collection<String> keys) {
        if (keys.isEmpty()) {
            return Map.of();
        }
        requireAtMostMaximum(keys);
        return read(bucket, () -> readTogether(bucket, keys), limit -> entriesOfLeader(bucket, keys, limit));
    }

    private Map<String, BucketEntry> readTogether(KvBucket bucket, Collection<String> keys) {
        String subjects = keys.stream().map(bucket::subject).collect(Collectors.joining("\",\"", "[\"", "\"]"));
        String request = "{\"multi_last\":" + subjects + ",\"batch\":" + keys.size() + "}";
        Page page = repeat(bucket, limit -> {
            Attempt<Page> outcome = batch(bucket, request, limit, limit);
            return outcome.value() != null && outcome.value().remaining() > 0
                    ? Attempt.failed("only a part of the entries arrived in time")
                    : outcome;
        });
        return page.entries().stream().collect(Collectors.toMap(BucketEntry::key, Function.identity()));
    }

    private static void requireAtMostMaximum(Collection<String> keys) {
        if (keys.size() > MAX_KEYS) {
            throw new IllegalArgumentException("at most " + MAX_KEYS + " keys at once, not " + keys.size());
        }
    }

    @Override
    public Map<String, BucketEntry> readEach(KvBucket bucket, Collection<String> keys) {
        requireAtMostMaximum(keys);
        return read(bucket, () -> readSingly(bucket, keys), limit -> entriesOfLeader(bucket, keys, limit));
    }

    private Map<String, BucketEntry> readSingly(KvBucket bucket, Collection<String> keys) {
        Map<String, BucketEntry> found = new HashMap<>();
        Set<String> open = new LinkedHashSet<>(keys);
        repeat(bucket, limit -> {
            Map<String, Attempt<Optional<BucketEntry>>> answers = requestEach(
                    open, limit, key -> requestReplica(bucket, key, limit), outcome -> decodeDirect(bucket, outcome));
            answers.values().stream()
                    .flatMap(outcome -> Stream.ofNullable(outcome.value()))
                    .flatMap(Optional::stream)
                    .forEach(entry -> found.put(entry.key(), entry));
            open.removeAll(found.keySet());
            return Attempt.of(true);
        });
        return repeat(bucket, limit -> askLeader(bucket, open, found, limit));
    }

    private Attempt<Map<String, BucketEntry>> entriesOfLeader(KvBucket bucket, Collection<String> keys, Duration limit)
            throws InterruptedException {
        return askLeader(bucket, new LinkedHashSet<>(keys), new HashMap<>(), limit);
    }

    /** Asks the leader for the open keys. Removes those that it answers, and adds their entries to the found ones. */
    private Attempt<Map<String, BucketEntry>> askLeader(
            KvBucket bucket, Set<String> open, Map<String, BucketEntry> found, Duration limit)
            throws InterruptedException {
        Map<String, Attempt<Optional<BucketEntry>>> answers = requestEach(
                open, limit, key -> requestLeader(bucket, key, limit), outcome -> decodeLeader(bucket, outcome));
        answers.forEach((key, outcome) -> {
            Optional<BucketEntry> entry = outcome.value();
            if (entry != null) {
                open.remove(key);
                entry.ifPresent(it -> found.put(key, it));
            }
        });
        return open.isEmpty()
                ? Attempt.of(found)
                : Attempt.failed(
                        Objects.requireNonNull(answers.get(open.iterator().next()))
                                .problem());
    }

    /** Sends a request for each key before it waits for the first answer. */
    private static Map<String, Attempt<Optional<BucketEntry>>> requestEach(
            Collection<String> keys,
            Duration limit,
            Function<String, CompletableFuture<RequestOutcome>> request,
            Function<RequestOutcome, Attempt<Optional<BucketEntry>>> reader)
            throws InterruptedException {
        Map<String, CompletableFuture<RequestOutcome>> asked = askAll(keys, request, limit);
        Map<String, Attempt<Optional<BucketEntry>>> answers = new LinkedHashMap<>();
        for (Map.Entry<String, CompletableFuture<RequestOutcome>> each : asked.entrySet()) {
            answers.put(each.getKey(), reader.apply(await(each.getValue())));
        }
        return answers;
    }

    @Override
    public Optional<BucketEntry> readLeader(KvBucket bucket, String key) {
        Attempted<Optional<BucketEntry>> attempt = limit -> entryOfLeader(bucket, key, limit);
        return read(bucket, () -> repeat(bucket, attempt), attempt);
    }

    private Attempt<Optional<BucketEntry>> entryOfLeader(KvBucket bucket, String key, Duration limit)
            throws InterruptedException {
        return decodeLeader(bucket, ask(() -> requestLeader(bucket, key, limit), limit));
    }

    private CompletableFuture<RequestOutcome> requestReplica(KvBucket bucket, String key, Duration limit) {
        return sender.send(ApiSubjects.DIRECT_GET + bucket.stream() + "." + bucket.subject(key), new byte[0], limit);
    }

    private static Attempt<Optional<BucketEntry>> decodeDirect(KvBucket bucket, RequestOutcome outcome) {
        if (!(outcome instanceof RequestOutcome.Answered answered)) {
            return Attempt.failed(problem(outcome));
        }
        Message message = answered.message();
        if (message.isStatusMessage()) {
            return message.getStatus().getCode() == Status.NOT_FOUND_CODE
                    ? Attempt.of(Optional.empty())
                    : Attempt.failed(status(message));
        }
        return toAttempt(EntryDecoder.of(bucket, message));
    }

    private static Attempt<Optional<BucketEntry>> toAttempt(Optional<BucketEntry> entry) {
        return entry.isPresent() ? Attempt.of(entry) : Attempt.failed("the answer is not an entry of the bucket");
    }

    private CompletableFuture<RequestOutcome> requestLeader(KvBucket bucket, String key, Duration limit) {
        String request = "{\"last_by_subj\":\"" + bucket.subject(key) + "\"}";
        return requestApi(ApiSubjects.LEADER_GET, bucket, request, limit);
    }

    private static Attempt<Optional<BucketEntry>> decodeLeader(KvBucket bucket, RequestOutcome outcome) {
        return decodeApi(outcome, answer -> switch (answer.code()) {
            case SUCCESS -> toAttempt(EntryDecoder.of(bucket, answer.json()));
            case NO_MESSAGE -> Attempt.of(Optional.empty());
            default -> Attempt.failed(answer.numberedProblem());
        });
    }

    @Override
    public StreamStatus inspect(KvBucket bucket) {
        return repeat(
                bucket,
                limit -> askInfo(bucket, limit, info -> {
                    Instant created = EntryDecoder.time(info.text("created"));
                    return created == null || !info.has("state")
                            ? Attempt.failed("the answer does not describe a stream")
                            : Attempt.of(new StreamStatus(
                                    created, info.object("state").number("last_seq")));
                }));
    }

    private <T> Attempt<T> askInfo(KvBucket bucket, Duration limit, Function<ServerJson, Attempt<T>> reader)
            throws InterruptedException {
        return decodeApi(
                ask(() -> requestApi(ApiSubjects.INFO, bucket, "", limit), limit),
                answer -> answer.isSuccess() ? reader.apply(answer.json()) : Attempt.failed(answer.numberedProblem()));
    }

    @Override
    public Optional<BucketEntry> firstAfter(KvBucket bucket, Instant time) {
        String start = "{\"start_time\":\"" + time.plusNanos(1) + "\",";
        return read(
                bucket,
                () -> repeat(bucket, limit -> batch(bucket, start + "\"batch\":1}", limit, limit)).entries().stream()
                        .findFirst(),
                limit -> decodeLeader(
                        bucket,
                        await(requestApi(ApiSubjects.LEADER_GET, bucket, start + "\"next_by_subj\":\">\"}", limit))));
    }

    @Override
    public Page readPage(KvBucket bucket, long fromSequence, int limit) {
        // Without a subject filter: with one, the server reads the blocks of the stream to count the remaining entries.
        String request =
                "{\"seq\":" + Math.max(1, fromSequence) + ",\"batch\":" + limit + ",\"max_bytes\":" + PAGE_BYTES + "}";
        return read(
                bucket,
                () -> repeat(bucket, attempt -> batch(bucket, request, timeout.dividedBy(2), LONGEST_PAGE)),
                attempt -> pageOfLeader(bucket, Math.max(1, fromSequence), limit, attempt));
    }

    @Override
    public Page readRevisions(KvBucket bucket, long fromSequence, int revisions) {
        long first = Math.max(1, fromSequence);
        return read(
                bucket,
                () -> repeat(
                        bucket,
                        limit -> chain(
                                first,
                                revisions,
                                limit,
                                request -> requestApi(ApiSubjects.DIRECT_GET, bucket, request, limit),
                                outcome -> decodeDirect(bucket, outcome))),
                limit -> pageOfLeader(bucket, first, revisions, limit));
    }

    /** Reads a page from the leader, which sends no batches. The page ends early when its time or its bytes are used up. */
    private Attempt<Page> pageOfLeader(KvBucket bucket, long first, int size, Duration limit)
            throws InterruptedException {
        Deadline deadline = Deadline.in(limit, nanoTime);
        List<BucketEntry> entries = new ArrayList<>();
        long next = first;
        long bytes = 0;
        int requests = 2;
        do {
            Attempt<Page> attempt = chain(
                    next,
                    Math.min(requests, size - entries.size()),
                    limit,
                    request -> requestApi(ApiSubjects.LEADER_GET, bucket, request, limit),
                    outcome -> decodeLeader(bucket, outcome));
            Page part = attempt.value();
            if (part == null) {
                return attempt;
            }
            entries.addAll(part.entries());
            if (part.remaining() == 0) {
                return Attempt.of(new Page(entries, 0));
            }
            next = entries.get(entries.size() - 1).revision() + 1;
            bytes += part.entries().stream()
                    .mapToLong(entry -> entry.value().length)
                    .sum();
            // Where most revisions were overwritten, further requests would only return the same entry.
            requests = Math.min(MAX_LEADER_REQUESTS, 2 * part.entries().size());
        } while (entries.size() < size && bytes < PAGE_BYTES && !deadline.hasPassed());
        return Attempt.of(new Page(entries, 1));
    }

    /**
     * Asks for the next entry from each of several consecutive revisions at once, and joins the answers: after an entry, it
     * takes the answer for the revision that follows it.
     */
    private static Attempt<Page> chain(
            long first,
            int revisions,
            Duration limit,
            Function<String, CompletableFuture<RequestOutcome>> request,
            Function<RequestOutcome, Attempt<Optional<BucketEntry>>> reader)
            throws InterruptedException {
        List<String> queries = LongStream.range(first, first + revisions)
                .mapToObj(revision -> "{\"seq\":" + revision + ",\"next_by_subj\":\">\"}")
                .toList();
        List<CompletableFuture<RequestOutcome>> asked =
                List.copyOf(askAll(queries, request, limit).values());
        List<BucketEntry> entries = new ArrayList<>();
        long next = first;
        while (next - first < asked.size()) {
            Attempt<Optional<BucketEntry>> answer = reader.apply(await(asked.get((int) (next - first))));
            Optional<BucketEntry> entry = answer.value();
            if (entry == null) {
                return entries.isEmpty() ? Attempt.failed(answer.problem()) : Attempt.of(new Page(entries, 1));
            }
            if (entry.isEmpty()) {
                return Attempt.of(new Page(entries, 0));
            }
            entries.add(entry.get());
            next = Math.max(next, entry.get().revision()) + 1;
        }
        return Attempt.of(new Page(entries, 1));
    }

    /**
     * Reads a batch from one replica. Each message carries the sequence of the one before it, so a lost message is
     * noticed.
     *
     * @param pause how long to wait for the next message
     * @param longest how long to wait for the whole batch. The server sends it to its end in any case, so that one given up
     *     early and asked for again keeps a busy server from ever getting through
     */
    private Attempt<Page> batch(KvBucket bucket, String request, Duration pause, Duration longest)
            throws InterruptedException {
        Connection connection = connections.connection();
        if (connection.getStatus() != Connection.Status.CONNECTED) {
            return Attempt.failed("not connected: " + connection.getStatus());
        }
        String inbox = connection.createInbox();
        Subscription answers = connection.subscribe(inbox);
        try {
            connection.publish(
                    ApiSubjects.DIRECT_GET + bucket.stream(), inbox, request.getBytes(StandardCharsets.UTF_8));
            return collect(bucket, answers, pause.toNanos(), nanoTime.getAsLong() + longest.toNanos());
        } finally {
            if (answers.isActive()) {
                answers.unsubscribe();
            }
        }
    }

    private Attempt<Page> collect(KvBucket bucket, Subscription answers, long pauseNanos, long deadline)
            throws InterruptedException {
        List<BucketEntry> entries = new ArrayList<>();
        long last = 0;
        while (true) {
            long left = Math.min(pauseNanos, deadline - nanoTime.getAsLong());
            Message message = left > 0 ? answers.nextMessage(Duration.ofNanos(left)) : null;
            if (message == null) {
                return entries.isEmpty() ? Attempt.failed("no answer in time") : Attempt.of(new Page(entries, 1));
            }
            long predecessor = EntryDecoder.number(message.getHeaders(), "Nats-Last-Sequence");
            if (message.isStatusMessage()) {
                int code = message.getStatus().getCode();
                if (code == Status.NOT_FOUND_CODE && entries.isEmpty()) {
                    return Attempt.of(new Page(entries, 0));
                }
                long remaining = EntryDecoder.number(message.getHeaders(), "Nats-Num-Pending");
                return code == Status.EOB_CODE && predecessor == last && remaining >= 0
                        ? Attempt.of(new Page(entries, remaining))
                        : Attempt.failed(status(message));
            }
            Optional<BucketEntry> entry = EntryDecoder.of(bucket, message);
            if (entry.isEmpty() || predecessor != last || entry.get().revision() <= last) {
                return Attempt.failed("a message of the batch was lost");
            }
            last = entry.get().revision();
            entries.add(entry.get());
        }
    }

    private CompletableFuture<RequestOutcome> requestApi(String call, KvBucket bucket, String request, Duration limit) {
        return sender.send(call + bucket.stream(), request.getBytes(StandardCharsets.UTF_8), limit);
    }

    private static <T> Attempt<T> decodeApi(RequestOutcome outcome, Function<ApiAnswer, Attempt<T>> reader) {
        return outcome instanceof RequestOutcome.Answered answered
                ? reader.apply(ApiAnswer.parse(answered.message().getData()))
                : Attempt.failed(problem(outcome));
    }

    private static RequestOutcome ask(Supplier<CompletableFuture<RequestOutcome>> request, Duration limit)
            throws InterruptedException {
        return await(askAll(List.of(request), Supplier::get, limit)
                .values()
                .iterator()
                .next());
    }

    /** Sends requests, and after half their limit those again that have no answer. Returns the first outcome of each, in their order. */
    private static <Q> Map<Q, CompletableFuture<RequestOutcome>> askAll(
            Collection<Q> queries, Function<Q, CompletableFuture<RequestOutcome>> request, Duration limit)
            throws InterruptedException {
        Map<Q, CompletableFuture<RequestOutcome>> asked = new LinkedHashMap<>();
        queries.forEach(query -> asked.put(query, request.apply(query)));
        try {
            CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                    .get(limit.toNanos() / 2, TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            asked.replaceAll((query, first) ->
                    first.isDone() ? first : first.applyToEither(request.apply(query), Function.identity()));
        }
        return asked;
    }

    private static RequestOutcome await(CompletableFuture<RequestOutcome> request) throws InterruptedException {
        try {
            return request.get();
        } catch (ExecutionException e) {
            return new RequestOutcome.Unanswered(String.valueOf(e.getCause()));
        }
    }

    /** One attempt of a read, with a time limit. */
    private interface Attempted<T> {
        Attempt<T> within(Duration limit) throws InterruptedException;
    }

    /** Reads in the usual way, unless a replica is known to be damaged before or after that. */
    private <T> T read(KvBucket bucket, Supplier<T> usual, Attempted<T> fromLeader) {
        if (damage.serversOf(bucket.stream()).isEmpty()) {
            T result = usual.get();
            if (damage.serversOf(bucket.stream()).isEmpty()) {
                return result;
            }
        }
        try {
            return repeat(bucket, limit -> underWholeLeader(bucket, fromLeader, limit));
        } catch (StoreUnavailableException e) {
            throw e instanceof DamagedBucketException ? e : DamagedBucketException.unanswered(bucket, e);
        }
    }

    private <T> Attempt<T> underWholeLeader(KvBucket bucket, Attempted<T> attempt, Duration limit)
            throws InterruptedException {
        Attempt<Lead> before = wholeLead(bucket, limit);
        if (before.value() == null) {
            return Attempt.failed(before.problem());
        }
        Attempt<T> result = attempt.within(limit);
        return result.value() == null || before.equals(wholeLead(bucket, limit))
                ? result
                : Attempt.failed("its leader changed");
    }

    /** The time in office of a leader. Its beginning shows whether another server has led between two answers. */
    private record Lead(String server, String since) {}

    /** @throws DamagedBucketException when a damaged replica leads */
    private Attempt<Lead> wholeLead(KvBucket bucket, Duration limit) throws InterruptedException {
        return askInfo(bucket, limit, info -> {
            ServerJson cluster = info.object("cluster");
            String leader = cluster.text("leader");
            if (leader.isEmpty()) {
                return Attempt.failed("it has no leader");
            }
            if (damage.serversOf(bucket.stream()).contains(leader)) {
                throw DamagedBucketException.ledBy(bucket, leader);
            }
            return Attempt.of(new Lead(leader, cluster.text("leader_since")));
        });
    }

    private <T> T repeat(KvBucket bucket, Attempted<T> attempt) {
        long deadline = nanoTime.getAsLong() + timeout.toNanos();
        String problem = "no answer in time";
        try {
            while (true) {
                long left = deadline - nanoTime.getAsLong();
                if (left <= 0) {
                    throw unavailable(bucket, problem, null);
                }
                Attempt<T> result = once(attempt, Duration.ofNanos(Math.min(left, timeout.toNanos() / ATTEMPTS)));
                T value = result.value();
                if (value != null) {
                    return value;
                }
                problem = result.problem();
                Thread.sleep(ThreadLocalRandom.current().nextLong(1, LONGEST_PAUSE_MILLIS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable(bucket, "interrupted", e);
        }
    }

    private static <T> Attempt<T> once(Attempted<T> attempt, Duration limit) throws InterruptedException {
        try {
            return attempt.within(limit);
        } catch (DamagedBucketException e) {
            throw e;
        } catch (StoreUnavailableException | IllegalStateException e) {
            // There is no connection, or it is closed; the next attempt may get a new one.
            return Attempt.failed(String.valueOf(e.getMessage()));
        }
    }

    private static StoreUnavailableException unavailable(KvBucket bucket, String why, @Nullable Throwable cause) {
        return new StoreUnavailableException(
                "bucket " + bucket.bucketName() + " could not be read: " + why + "; try again", cause);
    }

    private static String problem(RequestOutcome outcome) {
        if (outcome instanceof RequestOutcome.NotTaken notTaken) {
            return notTaken.why();
        }
        return outcome instanceof RequestOutcome.Unanswered unanswered ? unanswered.why() : "";
    }

    private static String status(Message message) {
        return "status " + message.getStatus().getCode() + " "
                + message.getStatus().getMessage();
    }
}
