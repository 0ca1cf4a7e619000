package io.unibus.streams.jetstream;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.nats.AnswerCode;
import io.unibus.store.nats.ApiAnswer;
import io.unibus.store.nats.ApiSubjects;
import io.unibus.store.nats.ServerJson;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Manages, reads and writes the streams of one account. Unless it says otherwise, a method repeats its request within its time limit.
 * Each throws {@link StreamUnavailableException} without an answer in time. Thread-safe.
 *
 * <p>{@link KeyedStream} adds values by key, and {@link StreamRestore} creates a stream from a backup.
 */
public final class JetStreamClient {
    private static final byte[] NO_OPTIONS = {};
    private static final int READ_COPIES = 4;

    private final StreamRequests requests;

    public JetStreamClient(ConnectionSource connections, LongSupplier nanoTime) {
        this(new StreamRequests(connections, nanoTime, /* hasShortAttempts= */ false));
    }

    private JetStreamClient(StreamRequests requests) {
        this.requests = requests;
    }

    /** Returns a client for cheap requests. It repeats them after half a second, and so finds a new leader sooner. */
    public JetStreamClient withShortAttempts() {
        return new JetStreamClient(requests.withShortAttempts());
    }

    StreamRequests requests() {
        return requests;
    }

    /** Creates a stream, unless one of its name exists. */
    public Creation create(StreamConfiguration stream, Duration limit) {
        ApiAnswer answer = requests.withShortAttempts().exchange(limit, replies -> {
            ApiAnswer first = replies.ask(ApiSubjects.CREATE + stream.getName(), stream.serialize());
            if (first.code() == AnswerCode.UNHEARD) {
                throw new IOException("JetStream does not answer");
            }
            return first;
        });
        return switch (answer.code()) {
            case SUCCESS, NAME_IN_USE, RESTORED_NAME_IN_USE -> Creation.EXISTS;
            case TOO_FEW_SERVERS -> Creation.TOO_FEW_SERVERS;
            default -> throw new StreamUnavailableException(answer.numberedProblem());
        };
    }

    /** Applies a change to the present configuration of a stream. */
    public void update(String stream, UnaryOperator<StreamConfiguration.Builder> change, Duration limit) {
        requests.manage(limit, management -> {
            StreamConfiguration present = management.getStreamInfo(stream).getConfiguration();
            return management.updateStream(
                    change.apply(StreamConfiguration.builder(present)).build());
        });
    }

    /** Deletes a stream, if it exists. */
    public void delete(String stream, Duration limit) {
        requests.manage(limit, management -> {
            try {
                return management.deleteStream(stream);
            } catch (JetStreamApiException e) {
                if (AnswerCode.ofError(e.getApiErrorCode()) == AnswerCode.NO_STREAM) {
                    return true;
                }
                throw e;
            }
        });
    }

    /** Returns the names of all streams. Fails at once while the servers elect their leader. */
    public Set<String> names(Duration limit) {
        return requests.manage(limit, management -> new HashSet<>(management.getStreamNames()));
    }

    /** Returns the names of the streams that listen to a subject, which may have wildcards. */
    public Set<String> namesFor(String subject, Duration limit) {
        return requests.manage(limit, management -> new HashSet<>(management.getStreamNames(subject)));
    }

    /** Returns the configured number of replicas of each stream, by its name. */
    public Map<String, Integer> replicas(Duration limit) {
        return configurations(limit).values().stream()
                .collect(Collectors.toMap(StreamConfiguration::getName, StreamConfiguration::getReplicas));
    }

    /** Returns the configuration of each stream by its name. */
    public Map<String, StreamConfiguration> configurations(Duration limit) {
        return describeAll(limit, StreamInfo::getConfiguration);
    }

    /** Returns the ages in each stream by its name. A stream without a leader may be missing. */
    public Map<String, StreamAges> ages(Duration limit) {
        return describeAll(limit, StreamAges::of);
    }

    private <T> Map<String, T> describeAll(Duration limit, Function<StreamInfo, T> description) {
        return requests.manage(limit, JetStreamManagement::getStreams).stream()
                .collect(Collectors.toMap(
                        stream -> stream.getConfiguration().getName(), description, (earlier, later) -> later));
    }

    /** Returns the states of all streams of a server without a cluster. Asks once for each page. */
    public List<StreamStatus> list(Duration pageLimit) {
        List<StreamStatus> all = new ArrayList<>();
        while (true) {
            byte[] request = JsonWriter.object(json -> json.field("offset", all.size()));
            ServerJson page = requests.exchangeOnce(
                    pageLimit, replies -> replies.ask(ApiSubjects.LIST, request).requireSuccess());
            List<ServerJson> streams = page.objects("streams");
            streams.forEach(stream -> all.add(StreamStatus.of(stream)));
            if (streams.isEmpty() || all.size() >= page.number("total")) {
                return all;
            }
        }
    }

    /** Returns whether the server is part of a cluster, in which the leaders of streams can change. */
    public boolean isInCluster(Duration limit) {
        return requests.isInCluster(limit);
    }

    /** Returns whether the first server that answers knows a stream. */
    public boolean exists(String stream, Duration limit) {
        return requests.exchange(
                        limit,
                        replies ->
                                LeaderAnswer.askAny(replies, stream, NO_OPTIONS).unlessAbsent())
                .isPresent();
    }

    /** Returns the state that the leader of a stream reports. Waits for a stream that is not open. */
    public StreamStatus status(String stream, Duration limit) {
        return StreamStatus.of(requests.exchange(
                limit, replies -> LeaderAnswer.ask(replies, stream, NO_OPTIONS).requireSuccess()));
    }

    /** Returns the state that the leader of a stream reports; empty if the stream is missing or not open. */
    public Optional<StreamStatus> findStatus(String stream, Duration limit) {
        return requests.exchange(
                        limit,
                        replies -> LeaderAnswer.ask(replies, stream, NO_OPTIONS).unlessAbsent())
                .map(StreamStatus::of);
    }

    /** Asks once for {@link #findStatus}, and fails at once if the first answer is not the leader's. */
    public Optional<StreamStatus> probeStatus(String stream, Duration limit) {
        return requests.exchangeOnce(limit, replies -> {
            ApiAnswer answer = LeaderAnswer.askAny(replies, stream, NO_OPTIONS);
            if (!LeaderAnswer.isCurrent(answer)) {
                throw new IOException("it has no leader");
            }
            return answer.unlessAbsent().map(StreamStatus::of);
        });
    }

    /**
     * Passes on the subjects with messages that match a filter, and returns the stream's last sequence. It may miss subjects while
     * others write.
     *
     * @param barrier a sequence that the answering leader must have
     * @param limit returns the time limit for the next page
     */
    public long subjects(String stream, String filter, long barrier, Supplier<Duration> limit, Consumer<String> found) {
        for (long offset = 0; ; ) {
            ServerJson page = subjectPage(stream, filter, offset, barrier, limit.get());
            Set<String> subjects = page.object("state").object("subjects").names();
            subjects.forEach(found);
            offset += subjects.size();
            if (subjects.isEmpty() || offset >= page.number("total")) {
                return StreamStatus.of(page).last();
            }
        }
    }

    private ServerJson subjectPage(String stream, String filter, long offset, long barrier, Duration limit) {
        byte[] request = JsonWriter.object(json -> {
            json.field("subjects_filter", filter);
            json.field("offset", offset);
        });
        return requests.exchange(limit, replies -> {
            ServerJson page = LeaderAnswer.ask(replies, stream, request).requireSuccess();
            if (StreamStatus.of(page).last() < barrier) {
                throw new IOException("the replica of " + stream + " lags");
            }
            return page;
        });
    }

    /**
     * Returns whether the subjects of a stream count more messages than the stream does, even with those that were stored meanwhile.
     * A server leaves that difference behind when it cuts a block off at a bad record.
     */
    public boolean countsMissingMessages(String stream, Duration limit) {
        ServerJson page = subjectPage(stream, ">", 0, 0, limit);
        ServerJson subjects = page.object("state").object("subjects");
        long counted = subjects.names().stream().mapToLong(subjects::number).sum();
        StreamStatus before = StreamStatus.of(page);
        long surplus = counted - before.messages();
        return surplus > 0 && surplus > status(stream, limit).last() - before.last();
    }

    /** Returns the sequences that the server has missed in a stream's blocks since its start. The request lists all deleted ones too. */
    public List<Long> lostSequences(String stream, Duration limit) {
        byte[] request = JsonWriter.object(json -> json.field("deleted_details", true));
        ServerJson info = requests.exchange(
                limit, replies -> LeaderAnswer.ask(replies, stream, request).requireSuccess());
        return info.object("state").object("lost").numbers("msgs");
    }

    /** Returns a message as the current leader has it; empty if there is none, or no stream. */
    public Optional<LeaderMessage> getFromLeader(String stream, MessageQuery query, Duration limit) {
        if (isInCluster(limit)) {
            Optional<String> subject = query.subjectOfLast();
            return requests.exchange(
                    limit,
                    replies -> subject.isPresent()
                            ? LeaderGet.last(replies, stream, subject.get())
                            : LeaderGet.find(replies, stream, query));
        }
        return requests.exchange(
                        limit,
                        replies -> LeaderMessage.ask(replies, stream, query).unlessAbsent())
                .map(LeaderMessage::of);
    }

    /**
     * Returns messages from the selected one on, as any one replica has them.
     *
     * @param bytes the size after which no further message is added
     */
    public List<StreamRecord> read(String stream, MessageQuery first, int count, long bytes, Duration limit) {
        // A batch also counts the messages in all later blocks.
        MessageQuery query = count > 1 ? first.batch(count).maxBytes(bytes) : first;
        return requests.exchange(limit, replies -> {
            List<StreamRecord> records = new ArrayList<>();
            DirectGet.send(replies, stream, query).addTo(records, count);
            return records;
        });
    }

    /** Reads from a sequence on, from the first replica that answers. Returns the messages that arrive before an error or the time-out. */
    public List<StreamRecord> readOnce(String stream, long from, int count, long bytes, Duration limit) {
        MessageQuery query = MessageQuery.from(from).batch(count).maxBytes(bytes);
        return requests.exchangeOnce(limit, limit.dividedBy(READ_COPIES), replies -> {
            List<StreamRecord> records = new ArrayList<>();
            try {
                DirectGet.send(replies, stream, query).addTo(records, count);
            } catch (IOException e) {
                // The caller sees what is missing, and asks another replica.
            }
            return records;
        });
    }

    /**
     * Repeats a write until it is stored, is a duplicate, or expects another last sequence. In the latter cases, an earlier attempt
     * may have been stored.
     *
     * @param writer publishes on a connection, with a reply subject
     */
    public WriteAnswer write(BiConsumer<Connection, String> writer, Duration limit) {
        return requests.exchange(limit, replies -> {
            replies.sendBy(writer);
            WriteAnswer answer = WriteAnswer.of(replies.next());
            if (!answer.isFinal()) {
                throw new IOException(answer.problem());
            }
            return answer;
        });
    }

    /** Deletes the messages of a stream up to a sequence. */
    public void purge(String stream, long through, Duration limit) {
        if (through > 0) { // the server takes the sequence 1 for "all"
            byte[] request = JsonWriter.object(json -> json.field("seq", through + 1));
            requests.exchange(
                    limit,
                    replies -> replies.ask(ApiSubjects.PURGE + stream, request).requireSuccess());
        }
    }

    /** Deletes the messages of a subject up to a sequence, if the stream exists. */
    public void purgeSubject(String stream, String subject, long through, Duration limit) {
        requests.exchange(
                limit,
                replies -> replies.ask(ApiSubjects.PURGE + stream, purgeOf(subject, through))
                        .unlessAbsent());
    }

    static byte[] purgeOf(String filter, long through) {
        return JsonWriter.object(json -> {
            json.field("filter", filter);
            json.field("seq", through + 1);
        });
    }
}
