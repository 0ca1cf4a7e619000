package io.unibus.node.history;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.api.StreamState;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.ConnectionSource;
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
 * Manages the streams of histories over a connection to the account {@code HISTORY}. The only class of this package
 * that reads JetStream's error codes.
 */
final class JetStreamHistory implements HistoryStreams {
    private static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(2);
    /**
     * Limits one attempt. A request that is sent while there is no leader is dropped without an answer, so a longer
     * wait is useless.
     */
    private static final Duration ATTEMPT = Duration.ofMillis(500);

    private static final long PAUSE_MILLIS = 20;

    private static final int NO_SUITABLE_PEERS = 10005;
    private static final int MESSAGE_NOT_FOUND = 10037;
    private static final int STREAM_NAME_IN_USE = 10058;
    private static final int STREAM_NOT_FOUND = 10059;

    private final ConnectionSource connections;
    private final Supplier<HistorySubjects> subjects;
    private final LongSupplier nanoTime;
    private final DirectGets gets;
    private volatile boolean hasSeenOneWay;

    /** @param subjects returns the subjects for a new stream while none has {@link HistorySubjects#ONE_WAY} */
    JetStreamHistory(ConnectionSource connections, Supplier<HistorySubjects> subjects, LongSupplier nanoTime) {
        this.connections = connections;
        this.subjects = subjects;
        this.nanoTime = nanoTime;
        this.gets = new DirectGets(connections, nanoTime);
    }

    /** Returns the subjects for a new stream. */
    HistorySubjects newSubjects(Duration limit) {
        return retry(limit, this::askNewSubjects);
    }

    private HistorySubjects askNewSubjects(JetStreamManagement management) throws IOException, JetStreamApiException {
        return subjects.get() == HistorySubjects.ONE_WAY || askForOneWay(management)
                ? HistorySubjects.ONE_WAY
                : HistorySubjects.DIRECT;
    }

    @Override
    public boolean hasOneWay(Duration limit) {
        return retry(limit, this::askForOneWay);
    }

    private boolean askForOneWay(JetStreamManagement management) throws IOException, JetStreamApiException {
        String subject = HistorySubjects.ONE_WAY.of(BusSubjects.ALL_WRITTEN);
        if (!hasSeenOneWay && !management.getStreamNames(subject).isEmpty()) {
            hasSeenOneWay = true;
        }
        return hasSeenOneWay;
    }

    /** Returns the configuration of a room's stream. It acknowledges nothing: the republished message is the receipt. */
    static StreamConfiguration configuration(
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

    private interface Request<T> {
        T send(JetStreamManagement management) throws IOException, JetStreamApiException;
    }

    private interface Attempt<T> {
        /** @param limit of the attempt */
        T make(Connection connection, Duration limit) throws IOException, JetStreamApiException, InterruptedException;
    }

    @Override
    public Creation create(RoomId room, HistoryPolicy policy, long first, int replicas, Duration limit) {
        return retry(limit, management -> {
            try {
                management.addStream(configuration(askNewSubjects(management), room, policy, first, replicas));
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
        retry(limit, management -> {
            StreamConfiguration present = management.getStreamInfo(stream).getConfiguration();
            return management.updateStream(
                    StreamConfiguration.builder(present).replicas(replicas).build());
        });
    }

    @Override
    public void makeOneWay(RoomId room, Duration limit) {
        retry(limit, management -> {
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
        return retry(limit, management -> new HashSet<>(management.getStreamNames(subject)));
    }

    @Override
    public void delete(String stream, Duration limit) {
        retry(limit, management -> {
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
        return retry(limit, management -> new HashSet<>(management.getStreamNames()));
    }

    @Override
    public Map<String, Integer> replicas(Duration limit) {
        return retry(limit, management -> {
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
        return retry(limit, management -> {
            try {
                StreamState state = management
                        .getStreamInfo(BusSubjects.historyStream(room))
                        .getStreamState();
                long last = state.getLastSequence();
                return new HistoryRange(state.getMsgCount() == 0 ? last + 1 : state.getFirstSequence(), last);
            } catch (JetStreamApiException e) {
                if (e.getApiErrorCode() == STREAM_NOT_FOUND) {
                    return HistoryRange.EMPTY;
                }
                throw e;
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
        return retry(limit, (connection, attempt) -> {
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

    private <T> T retry(Duration limit, Request<T> request) {
        return retry(limit, (connection, attempt) -> request.send(management(connection, attempt)));
    }

    /** Sends a request, with short attempts, until it is answered or the limit is over. */
    private <T> T retry(Duration limit, Attempt<T> request) {
        long deadline = nanoTime.getAsLong() + limit.toNanos();
        String problem = "no time was left";
        for (long left = limit.toNanos(); left > 0; left = deadline - nanoTime.getAsLong()) {
            try {
                Duration attempt = Duration.ofNanos(Math.min(left, ATTEMPT.toNanos()));
                return request.make(connections.connection(), attempt);
            } catch (JetStreamApiException e) {
                throw new HistoryUnavailableException(e.getErrorDescription() + " (" + e.getApiErrorCode() + ")");
            } catch (IOException | StoreException | IllegalStateException e) {
                problem = String.valueOf(e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new HistoryUnavailableException("interrupted");
            }
            pause();
        }
        throw new HistoryUnavailableException(problem);
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HistoryUnavailableException("interrupted");
        }
    }

    private static JetStreamManagement management(Connection connection, Duration limit) throws IOException {
        return connection.jetStreamManagement(
                JetStreamOptions.builder().requestTimeout(limit).build());
    }
}
