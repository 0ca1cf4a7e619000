package io.unibus.node.overview;

import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.StreamInfo;
import io.nats.client.api.StreamState;
import io.unibus.bootstrap.health.ClusterState.ReplicaState;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.health.HistoryCensus;
import io.unibus.node.health.HistoryState;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.store.errors.StoreException;
import io.unibus.streams.history.shared.HistorySize;
import io.unibus.streams.history.shared.SharedHistories;
import io.unibus.streams.history.stream.StreamNames;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.inject.Inject;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the usage of rooms' histories. Thread-safe. */
public final class UsageReader {
    private static final Logger log = LoggerFactory.getLogger(UsageReader.class);
    private static final JetStreamOptions BRIEFLY =
            JetStreamOptions.builder().requestTimeout(Duration.ofMillis(500)).build();

    private final HistoryCensus census;
    private final NodeBus bus;
    private final SharedHistories shared;

    @Inject
    public UsageReader(HistoryCensus census, NodeBus bus, SharedHistories shared) {
        this.shared = shared;
        this.census = census;
        this.bus = bus;
    }

    /** Returns the usage as of the last census, without waiting; empty if that has not met the history. */
    public Optional<HistoryUsage> recent(RoomId room) {
        Optional<Integer> shard = shared.shardOf(room);
        return census.latest()
                .flatMap(all -> shard.isPresent()
                        ? shard.map(all.shared().shards()::get).map(stream -> usage(shared.sizeOf(room), stream))
                        : all.of(room)
                                .map(stream -> usage(new HistorySize(stream.messages(), stream.bytes()), stream)));
    }

    private static HistoryUsage usage(HistorySize size, HistoryState stream) {
        return new HistoryUsage(
                size.messages(),
                size.bytes(),
                stream.wanted(),
                stream.replicas().stream().filter(ReplicaState::keepsUp).count(),
                stream.leader());
    }

    /**
     * Returns the size that the history's leader reports now, with the replicas of the census, which notices a dead server
     * long before the leader does. Without an answer in half a second it returns the {@link #recent} usage.
     */
    public Optional<HistoryUsage> present(RoomId room) {
        try {
            JetStreamManagement streams = bus.child().historyConnection().jetStreamManagement(BRIEFLY);
            Optional<String> shard = shared.shardOf(room).map(StreamNames::ofShard);
            StreamInfo stream = streams.getStreamInfo(shard.orElse(BusSubjects.historyStream(room)));
            boolean isQueue = stream.getConfiguration().getDiscardPolicy() == DiscardPolicy.New;
            long keptBytes = isQueue
                    ? streams.getStreamInfo(StreamNames.ofQueue(room))
                            .getStreamState()
                            .getByteCount()
                    : 0;
            StreamState state = stream.getStreamState();
            HistorySize size = shard.isPresent()
                    ? shared.sizeOf(room)
                    : new HistorySize(state.getMsgCount(), state.getByteCount() + keptBytes);
            HistoryUsage known = recent(room).orElseGet(() -> reportedBy(stream));
            return Optional.of(new HistoryUsage(
                    size.messages(), size.bytes(), known.replicas(), known.currentReplicas(), known.leader()));
        } catch (IOException | JetStreamApiException | StoreException | IllegalStateException e) {
            log.debug("the history of room {} does not report its size: {}", room, e.getMessage());
            return recent(room);
        }
    }

    /** Returns the leader's own view. It does not list itself among the replicas. */
    private static HistoryUsage reportedBy(StreamInfo stream) {
        long followers =
                Optional.ofNullable(stream.getClusterInfo())
                        .map(cluster -> cluster.getReplicas())
                        .orElse(List.of())
                        .stream()
                        .filter(replica -> replica.isCurrent() && !replica.isOffline())
                        .count();
        return new HistoryUsage(
                stream.getStreamState().getMsgCount(),
                stream.getStreamState().getByteCount(),
                stream.getConfiguration().getReplicas(),
                followers + 1,
                Optional.ofNullable(stream.getClusterInfo()).map(cluster -> cluster.getLeader()));
    }
}
