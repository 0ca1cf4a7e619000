package io.unibus.streams.jetstream;

import io.nats.client.Message;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.nats.client.support.Status;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.nats.AnswerCode;
import io.unibus.store.nats.ApiAnswer;
import io.unibus.store.nats.ApiSubjects;
import io.unibus.store.nats.ServerJson;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A stream that keeps the last value of each key, on subjects that peers cannot reach. Each method throws
 * {@link StreamUnavailableException} without an answer in time. Thread-safe.
 *
 * <p>A leader that was cut off still answers reads for many seconds. So a confirmed read first writes a barrier, and takes only the
 * answer of a replica that has it.
 */
public final class KeyedStream {
    /** The size after which a read adds no further value. */
    public static final long PAGE_BYTES = 2L << 20;

    private static final String BARRIER = "barrier";
    private static final int CHANGES_AT_ONCE = 256;

    /** The number of answers in a row that must fail at a value before it counts as damaged. */
    private static final int UNREADABLE_ASKS = 24;

    private static final int PUTS_AT_ONCE = 128;
    /** Purges wait in one queue with all other requests to JetStream, also those of the control plane. */
    private static final int PURGES_AT_ONCE = 8;

    private final JetStreamClient client;
    private final String name;
    private final String prefix;
    private final Supplier<Duration> limit;

    /** @param limit returns the time limit for the next operation */
    public KeyedStream(JetStreamClient client, String name, String prefix, Supplier<Duration> limit) {
        this.client = client;
        this.name = name;
        this.prefix = prefix;
        this.limit = limit;
    }

    /** Creates the stream, unless it exists. */
    public Creation create(int replicas) {
        return client.create(configuration(replicas), limit.get());
    }

    /** Returns a configuration without a limit, which could block the records that free space. The nodes limit what they write. */
    private StreamConfiguration configuration(int replicas) {
        return StreamConfiguration.builder()
                .name(name)
                .subjects(prefix + ">")
                .storageType(StorageType.File)
                .maxMessagesPerSubject(1)
                .allowDirect(true)
                .replicas(replicas)
                .build();
    }

    /** Returns whether the stream was created. */
    public boolean exists() {
        return !ask(ApiSubjects.NAMES, JsonWriter.object(json -> json.field("subject", prefix + ">")))
                .objects("streams")
                .isEmpty();
    }

    public StreamStatus status() {
        return client.status(name, limit.get());
    }

    /** Returns a value that never changes, from any replica or else from the leader. Its time does not grow with the stream. */
    public Optional<byte[]> find(String key) {
        return exchange(replies -> {
            replies.send(0, ApiSubjects.DIRECT_GET + name + "." + prefix + key, null, new byte[0]);
            Message direct = replies.next();
            if (!direct.isStatusMessage()) {
                return Optional.of(direct.getData());
            }
            ApiAnswer answer = LeaderMessage.ask(replies, name, MessageQuery.lastOf(prefix + key));
            return answer.code() == AnswerCode.NO_MESSAGE
                    ? Optional.empty()
                    : Optional.of(LeaderMessage.of(answer.requireSuccess()).data());
        });
    }

    /** Passes on the keys and values that were stored after a sequence, in their order. */
    public void readAfter(long sequence, Freshness freshness, BiConsumer<String, StreamRecord> values) {
        long barrier = freshness == Freshness.CONFIRMED ? writeBarrier() : 0;
        AtomicLong through = new AtomicLong(sequence);
        for (boolean isAtEnd = false; !isAtEnd; ) {
            isAtEnd = exchange(replies -> {
                boolean isLast = readBatch(replies, through, values);
                if (isLast && through.get() < barrier) {
                    throw new IOException("the replica of " + name + " lags");
                }
                return isLast;
            });
        }
    }

    /** Reads the values after a sequence, which it advances. Returns whether the replica has no more. */
    private boolean readBatch(StreamReplies replies, AtomicLong through, BiConsumer<String, StreamRecord> values)
            throws IOException, InterruptedException {
        DirectGet batch = DirectGet.send(
                replies,
                name,
                MessageQuery.nextOf(prefix + ">", through.get() + 1).batch(CHANGES_AT_ONCE));
        while (batch.advance()) {
            StreamRecord record = batch.recordWithoutGap();
            values.accept(keyOf(batch.subject()), record);
            through.set(record.sequence());
        }
        int end = batch.end().getCode();
        if (end != Status.NOT_FOUND_CODE && end != Status.EOB_CODE) {
            throw new IOException(name + " cannot be read: " + batch.end().getMessage());
        }
        return end == Status.NOT_FOUND_CODE;
    }

    /**
     * Returns the values of those keys that have one; empty if several have more than {@link #PAGE_BYTES} together, or one of several
     * is damaged. A damaged value that is asked for alone is absent.
     */
    public Optional<Map<String, StreamRecord>> get(List<String> keys, Freshness freshness) {
        long barrier = freshness == Freshness.CONFIRMED ? writeBarrier() : 0;
        Stream<String> extra = barrier == 0 ? Stream.of() : Stream.of(BARRIER);
        List<String> subjects =
                Stream.concat(keys.stream(), extra).map(prefix::concat).toList();
        MessageQuery query = MessageQuery.lastOfEach(subjects).maxBytes(PAGE_BYTES);
        return exchange(replies -> {
            Optional<Map<String, StreamRecord>> values;
            for (int asks = 1; ; asks++) {
                DirectGet batch = DirectGet.send(replies, name, query);
                values = collect(batch);
                if (values.isPresent() || !isUnreadable(batch.end())) {
                    break;
                }
                if (asks == UNREADABLE_ASKS) {
                    return keys.size() == 1 ? Optional.of(Map.of()) : Optional.empty();
                }
            }
            if (barrier > 0 && values.isPresent()) {
                StreamRecord seen = values.get().remove(BARRIER);
                if (seen == null || seen.sequence() < barrier) {
                    throw new IOException("the replica of " + name + " lags");
                }
            }
            return values;
        });
    }

    /** Returns the sequence of a new barrier; 0 for a server without a cluster, which needs none. */
    private long writeBarrier() {
        return client.isInCluster(limit.get())
                ? ask(prefix + BARRIER, new byte[0]).number("seq", Long.MAX_VALUE)
                : 0;
    }

    /** Receives a batch. Each value names the one before it and counts those after it, so a lost one is never taken for absent. */
    private Optional<Map<String, StreamRecord>> collect(DirectGet batch) throws IOException, InterruptedException {
        Map<String, StreamRecord> values = new HashMap<>();
        boolean isWhole = false;
        while (batch.advance()) {
            values.put(keyOf(batch.subject()), batch.recordWithoutGap());
            isWhole = batch.isLastMatch();
        }
        Status end = batch.end();
        if (isWhole
                || (end.getCode() == Status.NOT_FOUND_CODE && end.getMessage().equals("No Results"))) {
            return Optional.of(values);
        }
        long bytes =
                values.values().stream().mapToLong(value -> value.data().length).sum();
        if (isUnreadable(end) || (end.getCode() == Status.EOB_CODE && bytes > PAGE_BYTES / 2)) {
            return Optional.empty();
        }
        throw new IOException(name + " cannot be read: " + end.getMessage());
    }

    /** Returns whether a batch has ended at a value that the replica lists but cannot load: it was just replaced, or is damaged. */
    private static boolean isUnreadable(Status end) {
        return end.getCode() == Status.NOT_FOUND_CODE && end.getMessage().equals("Message Not Found");
    }

    private String keyOf(String subject) {
        return subject.substring(prefix.length());
    }

    /** Stores values, in any order. */
    public void put(Map<String, byte[]> values) {
        askAll(
                values.entrySet().stream()
                        .map(value -> Map.entry(prefix + value.getKey(), value.getValue()))
                        .toList(),
                PUTS_AT_ONCE);
    }

    /** Stores a value if its key is at a revision, which is 0 for none. After {@code false} it may have been stored all the same. */
    public boolean replace(String key, long revision, byte[] value) {
        return exchange(replies -> {
            Headers condition = new Headers().put("Nats-Expected-Last-Subject-Sequence", String.valueOf(revision));
            replies.send(0, prefix + key, condition, value);
            ApiAnswer answer = ApiAnswer.of(replies.next());
            if (answer.code() == AnswerCode.WRONG_LAST_SEQUENCE || answer.code() == AnswerCode.SUBJECT_IN_FLIGHT) {
                return false;
            }
            answer.requireSuccess();
            return true;
        });
    }

    /** Passes on the keys that match a filter, and returns the stream's last sequence. It may miss keys while others write. */
    public long list(String filter, Freshness freshness, Consumer<String> keys) {
        long barrier = freshness == Freshness.CONFIRMED ? writeBarrier() : 0;
        return client.subjects(name, prefix + filter, barrier, limit, subject -> keys.accept(keyOf(subject)));
    }

    /** Deletes the values that match one of the filters and were stored up to a sequence. */
    public void purge(Collection<String> filters, long through) {
        askAll(
                filters.stream()
                        .map(filter ->
                                Map.entry(ApiSubjects.PURGE + name, JetStreamClient.purgeOf(prefix + filter, through)))
                        .toList(),
                PURGES_AT_ONCE);
    }

    private ServerJson ask(String subject, byte[] body) {
        return exchange(replies -> replies.ask(subject, body).requireSuccess());
    }

    /** Sends bodies to their subjects, some at a time. A further attempt repeats only those that were not confirmed. */
    private void askAll(List<Map.Entry<String, byte[]>> all, int atOnce) {
        for (int from = 0; from < all.size(); from += atOnce) {
            Set<Integer> open = IntStream.range(from, Math.min(all.size(), from + atOnce))
                    .boxed()
                    .collect(Collectors.toCollection(TreeSet::new));
            exchange(replies -> {
                open.forEach(index -> replies.send(
                        index, all.get(index).getKey(), null, all.get(index).getValue()));
                while (!open.isEmpty()) {
                    Message reply = replies.next();
                    ApiAnswer.of(reply).requireSuccess();
                    open.remove(replies.requestOf(reply));
                }
                return open;
            });
        }
    }

    private <T> T exchange(StreamRequests.Exchange<T> exchange) {
        return client.requests().exchange(limit.get(), exchange);
    }
}
