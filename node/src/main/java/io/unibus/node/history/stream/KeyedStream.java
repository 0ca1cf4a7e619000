package io.unibus.node.history.stream;

import io.nats.client.Message;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import io.nats.client.support.Status;
import io.unibus.node.history.stream.QueueStream.Freshness;
import io.unibus.protocol.JsonWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
import org.jspecify.annotations.Nullable;

/**
 * A stream that keeps the last value of each key, on subjects that peers cannot reach. {@link QueueStream} describes the
 * operations that both have. Each throws {@link HistoryUnavailableException} without an answer in time. Thread-safe.
 *
 * <p>A leader that was cut off still answers reads for many seconds. So a confirmed read first writes a barrier, and takes only the
 * answer of a replica that has it.
 */
public final class KeyedStream {
    private static final int END_OF_BATCH = 204;
    private static final int NOT_FOUND = 404;
    private static final int NO_MESSAGE = 10037;
    private static final int CHANGES_AT_ONCE = 256;
    /** Wrong last sequence, and another write of the subject under way. */
    private static final Set<Integer> CONFLICTS = Set.of(10071, 10164);

    private static final int PUTS_AT_ONCE = 128;
    /** Purges wait in one queue with all other requests to JetStream, also those of the control plane. */
    private static final int PURGES_AT_ONCE = 8;

    private final StreamRequests requests;
    private final String name;
    private final String prefix;
    private final Supplier<Duration> limit;

    /** @param limit returns the time limit for the next operation */
    KeyedStream(StreamRequests requests, String name, String prefix, Supplier<Duration> limit) {
        this.requests = requests;
        this.name = name;
        this.prefix = prefix;
        this.limit = limit;
    }

    /** Returns a configuration without a limit, which could block the records that free space. The nodes limit what they write. */
    static StreamConfiguration configuration(String name, String prefix, int replicas) {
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
        return !JsonValueUtils.readArray(
                        ask("$JS.API.STREAM.NAMES", JsonWriter.object(json -> json.field("subject", prefix + ">"))),
                        "streams")
                .isEmpty();
    }

    public int replicas() {
        return JsonValueUtils.readInteger(JsonValueUtils.readObject(infoOf(name), "config"), "num_replicas", 0);
    }

    /** Returns a value that never changes, from any replica or else from the leader. Its time does not grow with the stream. */
    public Optional<byte[]> find(String key) {
        return exchange(replies -> {
            replies.send(0, "$JS.API.DIRECT.GET." + name + "." + prefix + key, null, new byte[0]);
            Message direct = replies.next();
            if (!direct.isStatusMessage()) {
                return Optional.of(direct.getData());
            }
            replies.send(
                    1,
                    "$JS.API.STREAM.MSG.GET." + name,
                    null,
                    JsonWriter.object(json -> json.field("last_by_subj", prefix + key)));
            JsonValue answer = parse(replies.next());
            if (errorCode(answer) == NO_MESSAGE) {
                return Optional.empty();
            }
            requireSuccess(answer);
            return Optional.of(Base64.getDecoder()
                    .decode(JsonValueUtils.readString(JsonValueUtils.readObject(answer, "message"), "data", "")));
        });
    }

    /** Passes on the keys and values that were stored after a sequence, in their order. */
    public void readAfter(long sequence, Freshness freshness, BiConsumer<String, HistoryRecord> values) {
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
    private boolean readBatch(StreamReplies replies, AtomicLong through, BiConsumer<String, HistoryRecord> values)
            throws IOException, InterruptedException {
        replies.send(0, "$JS.API.DIRECT.GET." + name, null, JsonWriter.object(json -> {
            json.field("seq", through.get() + 1);
            json.field("next_by_subj", prefix + ">");
            json.field("batch", CHANGES_AT_ONCE);
        }));
        long previous = 0;
        Message reply = replies.next();
        for (; !reply.isStatusMessage(); reply = replies.next()) {
            HistoryRecord record = recordAfter(previous, reply);
            values.accept(header(reply, "Nats-Subject").substring(prefix.length()), record);
            previous = record.sequence();
            through.set(previous);
        }
        int end = reply.getStatus().getCode();
        if (end != NOT_FOUND && end != END_OF_BATCH) {
            throw new IOException(name + " cannot be read: " + reply.getStatus().getMessage());
        }
        return end == NOT_FOUND;
    }

    public Optional<Map<String, HistoryRecord>> get(List<String> keys, Freshness freshness) {
        long barrier = freshness == Freshness.CONFIRMED ? writeBarrier() : 0;
        byte[] request = JsonWriter.object(json -> {
            Stream<String> extra = barrier == 0 ? Stream.of() : Stream.of(QueueKeys.BARRIER);
            json.strings(
                    "multi_last",
                    Stream.concat(keys.stream(), extra).map(prefix::concat).toList());
            json.field("max_bytes", QueueStream.PAGE_BYTES);
        });
        return exchange(replies -> {
            replies.send(0, "$JS.API.DIRECT.GET." + name, null, request);
            Optional<Map<String, HistoryRecord>> values = collect(replies);
            if (barrier > 0 && values.isPresent()) {
                HistoryRecord seen = values.get().remove(QueueKeys.BARRIER);
                if (seen == null || seen.sequence() < barrier) {
                    throw new IOException("the replica of " + name + " lags");
                }
            }
            return values;
        });
    }

    /** Returns the sequence of a new barrier; 0 for a server without a cluster, which needs none. */
    private long writeBarrier() {
        boolean isAlone = requests.retry(
                limit.get(),
                (connection, attempt) -> Objects.toString(
                                connection.getServerInfo().getCluster(), "")
                        .isEmpty());
        return isAlone
                ? 0
                : JsonValueUtils.readLong(ask(prefix + QueueKeys.BARRIER, new byte[0]), "seq", Long.MAX_VALUE);
    }

    /** Receives a batch. Each value names the one before it and counts those after it, so a lost one is never taken for absent. */
    private Optional<Map<String, HistoryRecord>> collect(StreamReplies replies)
            throws IOException, InterruptedException {
        Map<String, HistoryRecord> values = new HashMap<>();
        long previous = 0;
        boolean isWhole = false;
        Message reply = replies.next();
        for (; !reply.isStatusMessage(); reply = replies.next()) {
            HistoryRecord record = recordAfter(previous, reply);
            values.put(header(reply, "Nats-Subject").substring(prefix.length()), record);
            previous = record.sequence();
            isWhole = header(reply, "Nats-Num-Pending").equals("0");
        }
        Status end = reply.getStatus();
        if (isWhole || (end.getCode() == NOT_FOUND && end.getMessage().equals("No Results"))) {
            return Optional.of(values);
        }
        long bytes =
                values.values().stream().mapToLong(value -> value.data().length).sum();
        if (end.getCode() == END_OF_BATCH && bytes > QueueStream.PAGE_BYTES / 2) {
            return Optional.empty();
        }
        throw new IOException(name + " cannot be read: " + end.getMessage());
    }

    private HistoryRecord recordAfter(long previous, Message reply) throws IOException {
        if (!header(reply, "Nats-Last-Sequence").equals(String.valueOf(previous))) {
            throw new IOException("a value of " + name + " was lost on its way");
        }
        return DirectGets.record(reply).orElseThrow(() -> new IOException("a value has no sequence"));
    }

    private static String header(Message reply, String name) throws IOException {
        return Optional.ofNullable(reply.getHeaders())
                .map(headers -> headers.getLast(name))
                .orElseThrow(() -> new IOException("a value lacks " + name));
    }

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
            JsonValue answer = parse(replies.next());
            if (CONFLICTS.contains(errorCode(answer))) {
                return false;
            }
            requireSuccess(answer);
            return true;
        });
    }

    public long list(String filter, Freshness freshness, Consumer<String> keys) {
        long barrier = freshness == Freshness.CONFIRMED ? writeBarrier() : 0;
        for (long offset = 0; ; ) {
            JsonValue page = listPage(filter, offset, barrier);
            JsonValue state = JsonValueUtils.readObject(page, "state");
            Set<String> subjects =
                    JsonValueUtils.readObject(state, "subjects").map.keySet();
            subjects.forEach(subject -> keys.accept(subject.substring(prefix.length())));
            offset += subjects.size();
            if (subjects.isEmpty() || offset >= JsonValueUtils.readLong(page, "total", 0)) {
                return lastSequenceOf(page);
            }
        }
    }

    private JsonValue listPage(String filter, long offset, long barrier) {
        byte[] request = JsonWriter.object(json -> {
            json.field("subjects_filter", prefix + filter);
            json.field("offset", offset);
        });
        return exchange(replies -> {
            JsonValue page = requireSuccess(LeaderAnswer.ask(replies, name, request));
            if (lastSequenceOf(page) < barrier) {
                throw new IOException("the replica of " + name + " lags");
            }
            return page;
        });
    }

    private static long lastSequenceOf(JsonValue info) {
        return LeaderAnswer.rangeOf(info).last();
    }

    JsonValue infoOf(String stream) {
        return exchange(replies -> requireSuccess(LeaderAnswer.ask(replies, stream, new byte[0])));
    }

    public void purge(Collection<String> filters, long through) {
        askAll(
                filters.stream()
                        .map(filter -> Map.entry("$JS.API.STREAM.PURGE." + name, JsonWriter.object(json -> {
                            json.field("filter", prefix + filter);
                            json.field("seq", through + 1);
                        })))
                        .toList(),
                PURGES_AT_ONCE);
    }

    JsonValue ask(String subject, byte[] body) {
        return exchange(replies -> {
            replies.send(0, subject, null, body);
            return requireSuccess(parse(replies.next()));
        });
    }

    /** Sends bodies to their subjects, some at a time. A further attempt repeats only those that were not confirmed. */
    private void askAll(List<Map.Entry<String, byte[]>> all, int atOnce) {
        for (int from = 0; from < all.size(); from += atOnce) {
            Set<Integer> open = IntStream.range(from, Math.min(all.size(), from + atOnce))
                    .boxed()
                    .collect(Collectors.toCollection(TreeSet::new));
            var unused = exchange(replies -> {
                open.forEach(index -> replies.send(
                        index, all.get(index).getKey(), null, all.get(index).getValue()));
                while (!open.isEmpty()) {
                    Message reply = replies.next();
                    requireSuccess(parse(reply));
                    open.remove(replies.requestOf(reply));
                }
                return open;
            });
        }
    }

    private <T> T exchange(StreamRequests.Exchange<T> exchange) {
        return requests.exchange(limit.get(), exchange);
    }

    private JsonValue parse(Message reply) throws IOException {
        if (reply.isStatusMessage()) {
            throw new IOException(name + " is missing or has no leader");
        }
        return JsonParser.parse(reply.getData());
    }

    static JsonValue requireSuccess(JsonValue answer) throws IOException {
        @Nullable JsonValue error = JsonValueUtils.readValue(answer, "error");
        if (error != null) {
            throw new IOException(JsonValueUtils.readString(error, "description", error.toString()));
        }
        return answer;
    }

    static int errorCode(JsonValue answer) {
        return JsonValueUtils.readInteger(JsonValueUtils.readObject(answer, "error"), "err_code", 0);
    }
}
