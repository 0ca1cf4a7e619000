package io.unibus.node.health;

import io.unibus.bootstrap.health.ClusterState;
import io.unibus.bootstrap.health.ClusterState.ReplicaState;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.damage.KnownDamage;
import io.unibus.node.damage.ServerSurveys;
import io.unibus.protocol.RoomId;
import io.unibus.store.thread.PeriodicService;
import io.unibus.streams.file.FileIndex;
import io.unibus.streams.history.shared.SharedHistories;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.StreamStatus;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.inject.Inject;
import javax.inject.Singleton;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the sizes and replicas of all histories and files in the background: every 5 seconds, less often when there are many, and
 * sooner when the cluster has changed or a history is not whole. Thread-safe; started once, closed by whoever started it.
 */
@Singleton
public final class HistoryCensus implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HistoryCensus.class);

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int TICKS_WHEN_WHOLE = 5;
    /** Keeps the share of processor time the same for any number of histories. */
    private static final int HISTORIES_FOR_A_TICK = 100;

    private static final Duration PAGE_LIMIT = Duration.ofSeconds(3);

    private final String ownName;
    private final JetStreamClient client;
    private final ServerSurveys surveys;
    private final FileIndex files;
    private final SharedHistories shared;
    private final long fileMaxBytes;
    private final Optional<ClusterKeeper> cluster;
    private final KnownDamage damage;
    private final InstantSource clock;
    private final PeriodicService service = new PeriodicService("history-census", log);
    private volatile Optional<Histories> latest = Optional.empty();
    private volatile Optional<Finding> untrimmed = Optional.empty();

    // Only for the service.
    private Map<String, HistoryState> byStream = Map.of();
    private int ticksLeft;
    private List<String> serversSeen = List.of();

    @Inject
    public HistoryCensus(
            NodeConfig config,
            NodeBus bus,
            FileIndex files,
            SharedHistories shared,
            Optional<ClusterKeeper> cluster,
            KnownDamage damage,
            InstantSource clock) {
        this.damage = damage;
        this.ownName = config.name();
        this.client = new JetStreamClient(() -> bus.child().historyConnection(), System::nanoTime);
        this.surveys = new ServerSurveys(bus.child()::systemConnection);
        this.files = files;
        this.shared = shared;
        this.fileMaxBytes = config.fileLimits().totalBytes();
        this.cluster = cluster.filter(keeper -> config.cluster().isPresent());
        this.clock = clock;
    }

    public void start() {
        service.repeat("the histories", TICK, this::gatherIfDue);
    }

    public long fileMaxBytes() {
        return fileMaxBytes;
    }

    /** Returns the last result without waiting; empty before the first. */
    public Optional<Histories> latest() {
        return latest;
    }

    Optional<Finding> untrimmedQueues() {
        return untrimmed;
    }

    /** Returns the number of nodes, whichever they are, that can fail with all buckets and histories still writable and whole. */
    public int tolerance(ClusterState state) {
        int ofReplicas = latest.map(histories -> histories.toleranceIn(state)).orElse(state.tolerance());
        return Math.max(0, ofReplicas - damage.mostDamagedNodes());
    }

    private void gatherIfDue() throws InterruptedException {
        List<String> servers = cluster.map(keeper -> keeper.state().servers()).orElse(List.of());
        if (--ticksLeft > 0 && servers.equals(serversSeen)) {
            return;
        }
        serversSeen = servers;
        Instant now = clock.instant();
        Optional<Map<String, HistoryState>> found = cluster.isPresent() ? survey(cluster.get(), servers) : listOwn();
        found.ifPresent(streams -> {
            untrimmed = UntrimmedQueues.find(byStream, streams);
            byStream = streams;
            Histories histories = Histories.ofStreams(now, streams)
                    .with(
                            FileState.ofStreams(streams, files.usage(), fileMaxBytes),
                            SharedState.ofStreams(shared.isActive() ? streams : Map.of(), shared.usage()));
            latest = Optional.of(histories);
            ticksLeft = (histories.isWhole() ? TICKS_WHEN_WHOLE : 1)
                    + histories.byRoom().size() / HISTORIES_FOR_A_TICK;
        });
    }

    /** Asks the servers of a cluster, which answer without a quorum too. Keeps the histories whose servers are all silent. */
    private Optional<Map<String, HistoryState>> survey(ClusterKeeper keeper, List<String> servers)
            throws InterruptedException {
        if (servers.isEmpty() && latest.isEmpty()) {
            return Optional.empty();
        }
        ReplicaSurvey survey = surveys.histories(servers);
        Map<String, HistoryState> found = new HashMap<>();
        for (Map.Entry<String, HistoryState> stream : byStream.entrySet()) {
            HistoryState known = stream.getValue();
            if (survey.servers().size() < keeper.state().clusterSize() || servers.isEmpty()) {
                if (known.replicas().stream().map(ReplicaState::server).noneMatch(survey.servers()::contains)) {
                    found.put(stream.getKey(), known.unreachable());
                }
            }
        }
        int wanted = keeper.replicas();
        survey.streams()
                .forEach((stream, group) ->
                        roomOf(stream).ifPresent(room -> found.put(stream, HistoryState.of(room, group, wanted))));
        return Optional.of(found);
    }

    /** Lists the streams of a server without a cluster; empty if it does not answer. */
    private Optional<Map<String, HistoryState>> listOwn() {
        Map<String, HistoryState> found = new HashMap<>();
        try {
            client.list(PAGE_LIMIT)
                    .forEach(stream -> own(stream).ifPresent(history -> found.put(stream.name(), history)));
            return Optional.of(found);
        } catch (StreamUnavailableException e) { // the check of readiness reports the cause
            log.debug("the histories cannot be listed", e);
            return Optional.empty();
        }
    }

    private static Optional<RoomId> roomOf(String stream) {
        if (StreamNames.shardOf(stream).isPresent()) {
            return Optional.of(new RoomId(stream));
        }
        return StreamNames.OF_FILES.contains(stream) ? Optional.of(FileState.ALL_ROOMS) : StreamNames.roomOf(stream);
    }

    private Optional<HistoryState> own(StreamStatus stream) {
        return roomOf(stream.name())
                .map(room -> new HistoryState(
                        room,
                        stream.messages(),
                        stream.bytes(),
                        stream.maxBytes(),
                        1,
                        Optional.of(ownName),
                        List.of(new ReplicaState(ownName, true, true, false, 0, Optional.of(stream.last())))));
    }

    @Override
    public void close() {
        service.close();
    }
}
