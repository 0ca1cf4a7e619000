package io.unibus.node.history.stream;

import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.support.JsonValue;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.queue.QueueSizes;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.snapshot.SnapshotMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages the streams of histories over a connection to the account {@code HISTORY}.
 */
public final class JetStreamHistory implements HistoryStreams {
    private static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(2);
    private static final int NO_SUITABLE_PEERS = 10005;
    private static final int MESSAGE_NOT_FOUND = 10037;
    private static final int STREAM_NAME_IN_USE = 10058;
    private static final int STREAM_NOT_FOUND = 10059;

    private final StreamRequests requests;
    private final Supplier<HistorySubjects> subjects;
    private final DirectGets gets;
    private volatile boolean hasSeenOneWay;

    /** @param subjects returns the subjects for a new stream while none has {@link HistorySubjects#ONE_WAY} */
    public JetStreamHistory(ConnectionSource connections, Supplier<HistorySubjects> subjects, LongSupplier nanoTime) {
        this.requests = new StreamRequests(connections, nanoTime);
        this.subjects = subjects;
        this.gets = new DirectGets(connections, nanoTime);
    }

    /** Returns the subjects for a new stream. */
    public HistorySubjects newSubjects(Duration limit) {
        return requests.retry(limit, this::askNewSubjects);
    }

    private HistorySubjects askNewSubjects(JetStreamManagement management) throws IOException, JetStreamApiException {
        return subjects.get() == HistorySubjects.ONE_WAY || askForOneWay(management)
                ? HistorySubjects.ONE_WAY
                : HistorySubjects.DIRECT;
    }

    @Override
    public boolean hasOneWay(Duration limit) {
        return requests.retry(limit, this::askForOneWay);
    }

    private boolean askForOneWay(JetStreamManagement management) throws IOException, JetStreamApiException {
        String subject = HistorySubjects.ONE_WAY.of(BusSubjects.ALL_WRITTEN);
        if (!hasSeenOneWay && !management.getStreamNames(subject).isEmpty()) {
            hasSeenOneWay = true;
        }
        return hasSeenOneWay;
    }

    /** Returns the configuration of a room's stream. It acknowledges nothing: the republished message is the receipt. */
    public static StreamConfiguration configuration(
            HistorySubjects subjects, RoomId room, HistoryPolicy policy, long first, int replicas) {
        return subjects.applyTo(StreamConfiguration.builder(), room)
                .name(BusSubjects.historyStream(room))
                .retentionPolicy(RetentionPolicy.Limits)
                .storageType(StorageType.File)
                .discardPolicy(DiscardPolicy.Old)
                .maxAge(policy.maxAge())
                .maxBytes(policy.maxBytes())
                // max_payload does not limit the server's own reports, which a member can order with Nats-Trace-Dest.
                .maximumMessageSize(Math.toIntExact(HistoryReader.MOST_BYTES))
                .duplicateWindow(DUPLICATE_WINDOW.compareTo(policy.maxAge()) < 0 ? DUPLICATE_WINDOW : policy.maxAge())
                .allowDirect(true)
                .denyDelete(true)
                .denyPurge(true)
                .noAck(true)
                .firstSequence(first)
                .replicas(replicas)
                .build();
    }

    /** Returns the configuration of a queue's log, which drops nothing by itself. No header of a member can purge it. */
    public static StreamConfiguration logConfiguration(
            HistorySubjects subjects, RoomId room, HistoryPolicy policy, long first, int replicas) {
        return StreamConfiguration.builder(configuration(subjects, room, policy, first, replicas))
                .discardPolicy(DiscardPolicy.New)
                .maxAge(Duration.ZERO)
                .maxBytes(QueueSizes.of(policy).logBytes())
                .maximumMessageSize(SnapshotMessage.MAX_BYTES) // a larger one would leave a gap in a restored log
                .denyPurge(false)
                .build();
    }

    @Override
    public Creation create(RoomId room, HistoryPolicy policy, long first, int replicas, Duration limit) {
        return add(limit, management -> configuration(askNewSubjects(management), room, policy, first, replicas));
    }

    @Override
    public Creation createLog(RoomId room, HistoryPolicy policy, int replicas, Duration limit) {
        return add(limit, management -> logConfiguration(askNewSubjects(management), room, policy, 1, replicas));
    }

    @Override
    public Creation createQueue(RoomId room, int replicas, Duration limit) {
        return add(limit, management -> JetStreamQueue.configuration(room, replicas));
    }

    @Override
    public QueueStream queue(RoomId room, Supplier<Duration> limit) {
        return new JetStreamQueue(requests, room, limit);
    }

    /** Creates any stream, unless it exists. */
    public Creation create(StreamConfiguration stream, Duration limit) {
        return add(limit, management -> stream);
    }

    /** Creates a stream of no room as {@link #create} does. */
    public Creation createKeyed(String name, int replicas, Duration limit) {
        return add(limit, management -> KeyedStream.configuration(name, prefixOf(name), replicas));
    }

    /** Returns a stream of {@link #createKeyed}, without a request. */
    public KeyedStream keyed(String name, Supplier<Duration> limit) {
        return new KeyedStream(requests, name, prefixOf(name), limit);
    }

    private static String prefixOf(String name) {
        return "_" + name + ".";
    }

    private Creation add(Duration limit, StreamRequests.Request<StreamConfiguration> stream) {
        return requests.retry(limit, management -> {
            try {
                management.addStream(stream.send(management));
                return Creation.EXISTS;
            } catch (JetStreamApiException e) {
                return switch (e.getApiErrorCode()) {
                    case STREAM_NAME_IN_USE ->
                        Creation.EXISTS; // it has another first sequence or number of replicas, or is being created
                    case NO_SUITABLE_PEERS -> Creation.TOO_FEW_SERVERS;
                    default -> throw e;
                };
            }
        });
    }

    @Override
    public void replicate(String stream, int replicas, Duration limit) {
        requests.retry(limit, management -> {
            StreamConfiguration present = management.getStreamInfo(stream).getConfiguration();
            return management.updateStream(
                    StreamConfiguration.builder(present).replicas(replicas).build());
        });
    }

    @Override
    public void makeOneWay(RoomId room, Duration limit) {
        requests.retry(limit, management -> {
            StreamConfiguration present =
                    management.getStreamInfo(BusSubjects.historyStream(room)).getConfiguration();
            return management.updateStream(HistorySubjects.ONE_WAY
                    .applyTo(StreamConfiguration.builder(present), room)
                    .build());
        });
    }

    @Override
    public Set<String> directNames(Duration limit) {
        String subject = HistorySubjects.DIRECT.of(BusSubjects.ALL_WRITTEN);
        return requests.retry(limit, management -> new HashSet<>(management.getStreamNames(subject)));
    }

    @Override
    public void delete(String stream, Duration limit) {
        requests.retry(limit, management -> {
            try {
                return management.deleteStream(stream);
            } catch (JetStreamApiException e) {
                if (e.getApiErrorCode() == STREAM_NOT_FOUND) {
                    return true;
                }
                throw e;
            }
        });
    }

    @Override
    public Set<String> names(Duration limit) {
        return requests.retry(limit, management -> new HashSet<>(management.getStreamNames()));
    }

    @Override
    public Map<String, Integer> replicas(Duration limit) {
        return requests.retry(limit, management -> {
            Map<String, Integer> replicas = new HashMap<>();
            for (StreamInfo stream : management.getStreams()) {
                replicas.put(
                        stream.getConfiguration().getName(),
                        stream.getConfiguration().getReplicas());
            }
            return replicas;
        });
    }

    @Override
    public HistoryRange range(RoomId room, Duration limit) {
        return requests.retry(limit, (connection, attempt) -> {
            try (StreamReplies replies = new StreamReplies(connection, attempt)) {
                JsonValue info = LeaderAnswer.ask(replies, BusSubjects.historyStream(room), new byte[0]);
                if (KeyedStream.errorCode(info) == STREAM_NOT_FOUND) {
                    throw new HistoryMissingException(room);
                }
                return LeaderAnswer.rangeOf(KeyedStream.requireSuccess(info));
            }
        });
    }

    @Override
    public OptionalLong nextStored(RoomId room, long from, Duration limit) {
        // Not with JetStreamManagement, which would ask any replica.
        byte[] request = JsonWriter.object(json -> {
            json.field("seq", from);
            json.field("next_by_subj", BusSubjects.written(room));
        });
        return requests.retry(limit, (connection, attempt) -> {
            @Nullable
            Message answer =
                    connection.request("$JS.API.STREAM.MSG.GET." + BusSubjects.historyStream(room), request, attempt);
            if (answer == null) {
                throw new IOException("the leader of the stream does not answer");
            }
            JsonObject json = JsonObject.parse(answer.getData());
            Optional<JsonObject> error = json.object("error");
            if (error.isPresent()) {
                long code = error.get().requiredLong("err_code");
                if (code != MESSAGE_NOT_FOUND && code != STREAM_NOT_FOUND) {
                    throw new IOException("error " + code);
                }
                return OptionalLong.empty();
            }
            return OptionalLong.of(json.object("message").orElseThrow().requiredLong("seq"));
        });
    }

    @Override
    public List<HistoryRecord> batch(RoomId room, long from, int count, long bytes, Duration limit) {
        return gets.batch(BusSubjects.historyStream(room), from, count, bytes, limit);
    }
}
