package io.unibus.node.history.shared;

import io.nats.client.Message;
import io.nats.client.api.Republish;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import io.unibus.node.history.stream.HistoryMissingException;
import io.unibus.node.history.stream.HistoryStreams;
import io.unibus.node.history.stream.HistorySubjects;
import io.unibus.node.history.stream.HistoryUnavailableException;
import io.unibus.node.history.stream.JetStreamHistory;
import io.unibus.node.history.stream.LeaderAnswer;
import io.unibus.node.history.stream.StreamNames;
import io.unibus.node.history.stream.StreamReplies;
import io.unibus.node.history.stream.StreamRequests;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.kv.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Sends requests to the shards. Each method throws {@link HistoryUnavailableException} without an answer in time. Thread-safe. */
public final class ShardStreams {
    static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(2);

    private static final int NO_MESSAGE = 10037;
    private static final int NO_STREAM = 10059;

    private final StreamRequests requests;
    private final JetStreamHistory streams;

    /** @param time the time by the clock of its leader */
    public record ShardState(long bytes, long lastSequence, Instant time) {}

    public ShardStreams(ConnectionSource connections, LongSupplier nanoTime) {
        this.requests = new StreamRequests(connections, nanoTime);
        this.streams = new JetStreamHistory(connections, () -> HistorySubjects.ONE_WAY, nanoTime);
    }

    /** Returns the numbers of the shards that exist. */
    List<Integer> numbers(Deadline deadline) {
        return streams.names(deadline.left()).stream()
                .flatMap(name -> StreamNames.shardOf(name).stream())
                .toList();
    }

    /** Creates a shard unless it exists. It gets fewer replicas if servers are missing, but at least a majority of them. */
    public void create(int shard, int replicas, Deadline deadline) {
        if (request("INFO." + StreamNames.ofShard(shard), json -> {}, deadline).isPresent()) {
            return;
        }
        for (int count = replicas; count > replicas / 2; count--) {
            if (streams.create(configuration(shard, count), deadline.left()) == HistoryStreams.Creation.EXISTS) {
                return;
            }
        }
        throw new HistoryUnavailableException("there are too few servers for a majority of " + replicas + " replicas");
    }

    /** Returns a configuration without limits, which would drop records of any room, or refuse the markers that free space. */
    private static StreamConfiguration configuration(int shard, int replicas) {
        String all = SharedSubjects.records(shard) + "*";
        return StreamConfiguration.builder()
                .name(StreamNames.ofShard(shard))
                .subjects(all)
                .republish(Republish.builder()
                        .source(all)
                        .destination(SharedSubjects.STORED + shard + ".{{wildcard(1)}}")
                        .build())
                .storageType(StorageType.File)
                .duplicateWindow(DUPLICATE_WINDOW)
                .allowAtomicPublish(true)
                .allowDirect(true)
                .denyDelete(true)
                .replicas(replicas)
                .build();
    }

    public ShardState state(int shard, Deadline deadline) {
        JsonValue info = info(shard, json -> {}, deadline);
        JsonValue state = JsonValueUtils.readObject(info, "state");
        return new ShardState(
                JsonValueUtils.readLong(state, "bytes", 0),
                JsonValueUtils.readLong(state, "last_seq", 0),
                JsonValueUtils.readDate(info, "ts").toInstant());
    }

    public long lastSequence(int shard, Deadline deadline) {
        return state(shard, deadline).lastSequence();
    }

    /** Returns the rooms that have a record in a shard. */
    List<SharedRoom> rooms(int shard, Deadline deadline) {
        List<SharedRoom> rooms = new ArrayList<>();
        while (true) {
            JsonValue page = info(
                    shard,
                    json -> {
                        json.field("subjects_filter", ">");
                        json.field("offset", rooms.size());
                    },
                    deadline);
            JsonValue state = JsonValueUtils.readObject(page, "state");
            Set<String> subjects =
                    JsonValueUtils.readObject(state, "subjects").map.keySet();
            subjects.forEach(subject -> rooms.add(SharedRoom.ofSubject(subject)));

            if (subjects.isEmpty() || rooms.size() >= JsonValueUtils.readLong(page, "total", 0)) {
                return rooms;
            }
        }
    }

    private JsonValue info(int shard, Consumer<JsonWriter> fields, Deadline deadline) {
        String stream = StreamNames.ofShard(shard);
        return exchange(
                deadline,
                replies -> unlessAbsent(LeaderAnswer.ask(replies, stream, JsonWriter.object(fields)))
                        .orElseThrow(() -> new IOException(stream + " is not open")));
    }

    /** Returns a room's last record as the leader has it; empty if there is none, or no shard. */
    Optional<RecordMark> head(SharedRoom room, Deadline deadline) {
        return fromLeader(room, json -> json.field("last_by_subj", room.subject()), deadline)
                .map(ShardRecord::mark);
    }

    /** Returns a room's first record from a sequence on, which is not after its head. Asks the leader if a replica lacks it. */
    RecordMark next(SharedRoom room, long sequence, Deadline deadline) {
        return batch(room, sequence, 1, 1, deadline).stream()
                .findFirst()
                .or(() -> fromLeader(room, nextOf(room, sequence), deadline))
                .orElseThrow(() -> new HistoryMissingException(room.id()))
                .mark();
    }

    /** Returns a room's records from a sequence on, as any replica has them. The shard stores nothing meanwhile. */
    List<ShardRecord> batch(SharedRoom room, long sequence, int count, long bytes, Deadline deadline) {
        byte[] request = JsonWriter.object(nextOf(room, sequence).andThen(json -> {
            if (count > 1) { // a batch also counts the records in all later blocks
                json.field("batch", count);
                json.field("max_bytes", bytes);
            }
        }));
        return exchange(deadline, replies -> {
            replies.send(0, "$JS.API.DIRECT.GET." + room.stream(), null, request);
            List<ShardRecord> records = new ArrayList<>();
            while (records.size() < count) {
                Message reply = replies.next();
                if (reply.isStatusMessage()) {
                    break;
                }
                records.add(ShardRecord.parse(reply));
            }
            return records;
        });
    }

    private static Consumer<JsonWriter> nextOf(SharedRoom room, long sequence) {
        return json -> {
            json.field("seq", sequence);
            json.field("next_by_subj", room.subject());
        };
    }

    private Optional<ShardRecord> fromLeader(SharedRoom room, Consumer<JsonWriter> fields, Deadline deadline) {
        return request("MSG.GET." + room.stream(), fields, deadline)
                .map(answer -> JsonValueUtils.readObject(answer, "message"))
                .map(stored -> ShardRecord.parse(
                        JsonValueUtils.readLong(stored, "seq", 0),
                        Base64.getDecoder().decode(JsonValueUtils.readString(stored, "data", ""))));
    }

    /** Appends records, and returns the last one; empty if another write has come first. */
    Optional<RecordMark> append(ShardWrite write, Deadline deadline) {
        ShardWrite.Answer answer = requests.retryPatiently(deadline.left(), (connection, attempt) -> {
            try (StreamReplies replies = new StreamReplies(connection, attempt)) {
                write.send(connection::publish, replies.subjectOf(0));
                ShardWrite.Answer given = ShardWrite.Answer.of(replies.next());
                if (given.verdict() == ShardWrite.Verdict.UNHEARD
                        || given.verdict() == ShardWrite.Verdict.BUSY
                        || given.verdict() == ShardWrite.Verdict.REFUSED) {
                    throw new IOException(given.reason());
                }
                return given;
            }
        });
        return answer.verdict() == ShardWrite.Verdict.STORED
                ? Optional.of(write.last().at(answer.sequence()))
                : head(write.room(), deadline).filter(head -> head.at(0).equals(write.last())); // by an earlier attempt
    }

    /** Deletes a room's records before a sequence. */
    void purge(SharedRoom room, long before, Deadline deadline) {
        var unused = request(
                "PURGE." + room.stream(),
                json -> {
                    json.field("filter", room.subject());
                    json.field("seq", before);
                },
                deadline);
    }

    /** Deletes all records of a room. */
    public void delete(SharedRoom room, Deadline deadline) {
        head(room, deadline).ifPresent(head -> purge(room, head.sequence() + 1, deadline));
    }

    private Optional<JsonValue> request(String operation, Consumer<JsonWriter> fields, Deadline deadline) {
        return exchange(deadline, replies -> ask(replies, operation, fields));
    }

    /** Returns the leader's answer; empty if the stream or the message does not exist. */
    private static Optional<JsonValue> ask(StreamReplies replies, String operation, Consumer<JsonWriter> fields)
            throws IOException, InterruptedException {
        replies.send(0, "$JS.API.STREAM." + operation, null, JsonWriter.object(fields));
        Message reply = replies.next();
        if (reply.isStatusMessage()) {
            throw new IOException("JetStream does not answer");
        }
        return unlessAbsent(JsonParser.parse(reply.getData()));
    }

    private static Optional<JsonValue> unlessAbsent(JsonValue answer) throws IOException {
        @Nullable JsonValue error = JsonValueUtils.readValue(answer, "error");
        if (error == null) {
            return Optional.of(answer);
        }
        int code = JsonValueUtils.readInteger(error, "err_code", 0);
        if (code != NO_MESSAGE && code != NO_STREAM) {
            throw new IOException(JsonValueUtils.readString(error, "description", "error " + code));
        }
        return Optional.empty();
    }

    private <T> T exchange(Deadline deadline, StreamRequests.Exchange<T> exchange) {
        return requests.exchange(deadline.left(), exchange);
    }
}
