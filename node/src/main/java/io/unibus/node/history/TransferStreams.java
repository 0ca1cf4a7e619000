package io.unibus.node.history;

import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.Replica;
import io.nats.client.api.StreamInfo;
import io.nats.client.api.StreamState;
import io.unibus.client.job.JobInfo.State;
import io.unibus.node.history.queue.QueueFrames;
import io.unibus.node.history.stream.HistoryMessages;
import io.unibus.node.history.stream.HistoryMissingException;
import io.unibus.node.history.stream.HistoryPage;
import io.unibus.node.history.stream.HistoryRange;
import io.unibus.node.history.stream.HistoryReader;
import io.unibus.node.history.stream.HistoryRecord;
import io.unibus.node.history.stream.HistoryStreams;
import io.unibus.node.history.stream.HistorySubjects;
import io.unibus.node.history.stream.HistoryUnavailableException;
import io.unibus.node.history.stream.JetStreamHistory;
import io.unibus.node.history.stream.LeaderAnswer;
import io.unibus.node.history.stream.OwnMessages;
import io.unibus.node.history.stream.QueueCatalog;
import io.unibus.node.history.stream.QueueStream;
import io.unibus.node.history.stream.RecordVisibility;
import io.unibus.node.history.stream.StreamNames;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.store.snapshot.SnapshotMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The streams of histories as exports and imports use them: whole, and with the patience of a batch job. Every method throws
 * {@link StoreUnavailableException} when the servers do not answer or refuse. Not thread-safe.
 */
final class TransferStreams implements HistoryCopies {
    /** Longer than an election, and than the time after which a server gives up a restore whose client has died. */
    static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Duration ATTEMPT = Duration.ofSeconds(1);
    private static final long PAUSE_MILLIS = 50;
    private static final int STREAM_NOT_FOUND = 10059;
    private static final String TOO_FEW_SERVERS = "too few servers run, or have enough disk space for it";

    private final ConnectionSource account;
    private final JetStreamHistory streams;
    private final HistoryReader reader;
    private final Duration patience;

    /** @param subjects those of restored streams, unless a stream has {@link HistorySubjects#ONE_WAY} already */
    TransferStreams(ConnectionSource account, HistorySubjects subjects, Duration patience) {
        this.patience = patience;
        this.account = account;
        this.streams = new JetStreamHistory(account, () -> subjects, System::nanoTime);
        this.reader = new HistoryReader(streams, System::nanoTime, patience);
    }

    Set<String> names() {
        long deadline = deadline();
        while (true) {
            try {
                return streams.names(patience);
            } catch (HistoryUnavailableException e) { // also at once, while the servers elect their leader
                pause(deadline, "the histories cannot be listed", String.valueOf(e.getMessage()));
            }
        }
    }

    @Override
    public Optional<State> state(RoomId room) {
        return state(room, deadline());
    }

    /**
     * Returns the state of a stream that was listed; empty if it was deleted since. A server that has not opened the
     * stream yet also answers that there is none.
     *
     * @param isPatient false to ask only once
     */
    Optional<State> stateOfListed(RoomId room, boolean isPatient) {
        long deadline = isPatient ? deadline() : System.nanoTime();
        while (true) {
            Optional<State> state = state(room, deadline);
            if (state.isPresent() || !names().contains(BusSubjects.historyStream(room))) {
                return state;
            }
            pause(deadline, room, "no server has opened it");
        }
    }

    /** Returns an error as the failure of one history. Throws if it is not, because the work cannot go on at all. */
    HistoryFailure confine(RoomId room, StoreUnavailableException error) {
        if (Thread.currentThread().isInterrupted()) {
            throw error;
        }
        var unused = names();
        Throwable reason = error.getCause() instanceof HistoryUnavailableException cause ? cause : error;
        return new HistoryFailure(room, String.valueOf(reason.getMessage()));
    }

    /** Returns the error of a command that cannot do without a history. */
    static StoreUnavailableException errorOf(HistoryFailure failure) {
        return unavailable(failureOf(failure.room()), failure.reason());
    }

    private Optional<State> state(RoomId room, long deadline) {
        return state(room, BusSubjects.historyStream(room), deadline);
    }

    private Optional<State> state(RoomId room, String stream, long deadline) {
        while (true) {
            try {
                StreamInfo info = account.connection()
                        .jetStreamManagement(JetStreamOptions.builder()
                                .requestTimeout(ATTEMPT)
                                .build())
                        .getStreamInfo(stream);
                if (LeaderAnswer.isCurrent(Objects.requireNonNull(info.getJv()))) {
                    return Optional.of(stateOf(info));
                }
                pause(deadline, room, "it has no leader");
            } catch (JetStreamApiException e) {
                if (e.getApiErrorCode() == STREAM_NOT_FOUND) {
                    return Optional.empty();
                }
                pause(deadline, room, e.getErrorDescription());
            } catch (IOException | IllegalStateException e) {
                pause(deadline, room, String.valueOf(e.getMessage()));
            }
        }
    }

    private static State stateOf(StreamInfo info) {
        StreamState state = info.getStreamState();
        long last = state.getLastSequence();
        return new State(
                new HistoryRange(state.getMsgCount() == 0 ? last + 1 : state.getFirstSequence(), last),
                Math.max(1, info.getConfiguration().getFirstSequence()),
                Optional.ofNullable(info.getClusterInfo()).map(ClusterInfo::getReplicas).orElse(List.of()).stream()
                        .filter(replica -> !replica.isOffline() && !replica.isCurrent())
                        .toList());
    }

    @Override
    public void awaitReplicas(SnapshotHistory history) {
        awaitReplicas(history.room(), BusSubjects.historyStream(history.room()));
        if (history.isQueue()) {
            awaitReplicas(history.room(), StreamNames.ofQueue(history.room()));
        }
    }

    void awaitReplicas(RoomId room, String stream) {
        long deadline = deadline();
        long leastLag = Long.MAX_VALUE;
        while (true) {
            List<Replica> behind =
                    state(room, stream, deadline()).map(State::behind).orElse(List.of());
            if (behind.isEmpty()) {
                return;
            }
            long lag = behind.stream().mapToLong(Replica::getLag).sum();
            if (lag > 0 && lag < leastLag) {
                leastLag = lag;
                deadline = deadline();
            }
            pause(deadline, room, "its replica on " + behind.get(0).getName() + " does not catch up");
        }
    }

    @Override
    public HistorySource.Messages messages(RoomId room, long last) {
        return messages(
                room,
                new OwnMessages(streams, room),
                () -> stateOfListed(room, true).isEmpty(),
                last);
    }

    /** Returns the messages of a history of either kind up to a position. */
    HistorySource.Messages messages(RoomId room, HistoryMessages stored, BooleanSupplier isDeleted, long last) {
        return new PagedMessages(room, stored, isDeleted, last);
    }

    private final class PagedMessages implements HistorySource.Messages {
        private final RoomId room;
        private final HistoryMessages stored;
        private final BooleanSupplier isDeleted;
        private final long last;
        private final Queue<HistoryRecord> page = new ArrayDeque<>();
        private long through;

        PagedMessages(RoomId room, HistoryMessages stored, BooleanSupplier isDeleted, long last) {
            this.room = room;
            this.stored = stored;
            this.isDeleted = isDeleted;
            this.last = last;
        }

        @Override
        public Optional<SnapshotMessage> next() {
            while (page.isEmpty() && through < last) {
                fetch();
            }
            return Optional.ofNullable(page.poll())
                    .filter(record -> record.sequence() <= last)
                    .map(record -> new SnapshotMessage(record.sequence(), record.time(), record.id(), record.data()));
        }

        private HistoryPage readPage() {
            try {
                return reader.read(
                        stored, through, HistoryReader.MOST_RECORDS, record -> RecordVisibility.Verdict.SHOWN);
            } catch (HistoryMissingException e) {
                return new HistoryPage(HistoryRange.EMPTY, through, List.of());
            }
        }

        private void fetch() {
            long deadline = deadline();
            long before = through;
            while (true) {
                HistoryPage read = explaining(failureOf(room), this::readPage);
                page.addAll(read.records());
                through = read.through() == before && isDeleted.getAsBoolean() ? last : read.through();
                if (through > before) {
                    return;
                }
                pause(deadline, room, "it ends before position " + last + ", which it had");
            }
        }
    }

    QueueStream queue(RoomId room) {
        return streams.queue(room, () -> patience);
    }

    QueueFrames frames(RoomId room) {
        return new QueueFrames(room, queue(room), streams, reader);
    }

    /** Returns the catalog of a queue; an empty one if it has no second stream. */
    QueueCatalog catalog(RoomId room) {
        return names().contains(StreamNames.ofQueue(room))
                ? explaining(failureOf(room), queue(room)::catalog)
                : QueueCatalog.EMPTY;
    }

    /** Replaces the second stream of a queue. Returns false if there are too few servers. */
    private boolean restoreEntries(RoomId room, HistorySource.Messages source, int replicas) {
        streams.delete(StreamNames.ofQueue(room), patience);
        for (int count = replicas; count > replicas / 2; count--) {
            if (streams.createQueue(room, count, patience) == HistoryStreams.Creation.EXISTS) {
                QueueRestore.write(source, queue(room));
                return true;
            }
        }
        return false;
    }

    @Override
    public void delete(RoomId room) {
        explaining(failureOf(room), () -> {
            streams.delete(BusSubjects.historyStream(room), patience);
            return room;
        });
    }

    /**
     * Creates the stream of a history with its messages, with fewer replicas if servers are missing, but at least with a
     * majority of them. The position of an oversized message stays empty.
     *
     * @return false if the room has a stream already; one message was read then
     */
    @Override
    public boolean restore(SnapshotHistory history, HistorySource.Messages all, int replicas) {
        if (history.isQueue()
                && !explaining(failureOf(history.room()), () -> restoreEntries(history.room(), all, replicas))) {
            throw unavailable(failureOf(history.room()), TOO_FEW_SERVERS);
        }
        HistorySource.Messages messages = () -> nextRestorable(all);
        Optional<SnapshotMessage> head = messages.next();
        long first = head.map(SnapshotMessage::position).orElse(history.last() + 1);
        HistorySubjects subjects = explaining(failureOf(history.room()), () -> streams.newSubjects(patience));
        for (int count = replicas; count > replicas / 2; count--) {
            StreamRestore restore = new StreamRestore(
                    account.connection(),
                    history.isQueue()
                            ? JetStreamHistory.logConfiguration(
                                    subjects, history.room(), history.policy(), first, count)
                            : JetStreamHistory.configuration(subjects, history.room(), history.policy(), first, count),
                    patience);
            StreamRestore.Outcome outcome =
                    explaining(failureOf(history.room()), () -> restore.run(history, head, messages));
            if (outcome != StreamRestore.Outcome.TOO_FEW_SERVERS) {
                return outcome == StreamRestore.Outcome.RESTORED;
            }
        }
        throw unavailable(failureOf(history.room()), TOO_FEW_SERVERS);
    }

    static Optional<SnapshotMessage> nextRestorable(HistorySource.Messages messages) {
        Optional<SnapshotMessage> next = messages.next();
        while (next.filter(SnapshotMessage::isOversized).isPresent()) {
            next = messages.next();
        }
        return next;
    }

    private long deadline() {
        return System.nanoTime() + patience.toNanos();
    }

    private static void pause(long deadline, RoomId room, String problem) {
        pause(deadline, failureOf(room), problem);
    }

    private static void pause(long deadline, String failure, String problem) {
        if (System.nanoTime() - deadline >= 0) {
            throw unavailable(failure, problem);
        }
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable(failure, "interrupted");
        }
    }

    /** Runs work on the history of a room, and names the room if it fails. */
    static <T> T copying(RoomId room, Supplier<T> work) {
        return explaining(failureOf(room), work);
    }

    private static <T> T explaining(String failure, Supplier<T> request) {
        try {
            return request.get();
        } catch (HistoryUnavailableException e) {
            throw unavailable(failure, String.valueOf(e.getMessage()));
        }
    }

    private static String failureOf(RoomId room) {
        return "the history of room " + room + " cannot be copied";
    }

    private static StoreUnavailableException unavailable(String failure, String reason) {
        return new StoreUnavailableException(
                failure + ": " + reason + ". To do: check that the nodes run and have disk space, and try again",
                new HistoryUnavailableException(reason));
    }
}
