package io.unibus.node.damage;

import io.nats.client.Connection;
import io.unibus.bootstrap.ServerReport;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.node.bus.BusChild;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.StoreKind;
import io.unibus.node.damage.DiskRequest.Action;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.disk.StreamKinds;
import io.unibus.node.restart.StopCause;
import io.unibus.node.restart.StopKeeper;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.records.Bucket;
import io.unibus.store.thread.PeriodicService;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.inject.Inject;
import javax.inject.Singleton;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the checks of this node's disk, the exchange with the other nodes, and the repairs. Thread-safe; closed by whoever started it.
 * Call {@link #join} before the server of a cluster starts, {@link #start} when the bus runs, {@link #confirmBuckets}
 * before a replicated store opens, and {@link #watch} afterwards.
 */
@Singleton
public final class DamageKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DamageKeeper.class);
    private static final long LEAD_MILLIS = 250;
    private static final long REPAIR_MILLIS = 500;
    private static final long ENDS_MILLIS = 3_000;
    private static final long GROWTH_MILLIS = 500;
    private static final long NAMING_MILLIS = 500;
    private static final Duration COMPARISON_PAUSE = Duration.ofSeconds(15);
    private static final Duration STATUS_LIMIT = Duration.ofSeconds(2);

    /** A node that is silent for this long does not hold up the start of this one. */
    private static final Duration CONFIRMATION_SILENCE = Duration.ofSeconds(2);

    private final String ownName;
    private final BusChild child;
    private final StoreGuard guard;
    private final KnownDamage known;
    private final ServerSurveys servers;
    private final TruncationWatch truncations;
    private final DiskCheck check;
    private final Optional<ReplicaRepair> repair;
    private final SuspicionCheck suspicions;
    private final StallWatch stalls;
    private final RunawayWatch runaways;
    private final BackgroundCheck background;
    private final DamageExchange exchange;
    private final StopKeeper stops;
    private final PeriodicService service = new PeriodicService("disk-watch", log);
    private final Map<String, List<String>> rooms = new ConcurrentHashMap<>();
    private volatile Optional<AffectedRooms> roomNames = Optional.empty();

    @Inject
    DamageKeeper(NodeConfig config, NodeBus bus, KnownDamage known, StopKeeper stops, InstantSource clock) {
        Optional<Duration> period =
                Optional.ofNullable(Long.getLong("unibus.verify.period-millis")).map(Duration::ofMillis);
        this.ownName = config.name();
        this.child = bus.child();
        this.guard = child.storeGuard();
        this.known = known;
        this.servers = new ServerSurveys(child::systemConnectionOnDemand);
        this.truncations = new TruncationWatch(
                guard,
                servers,
                new TruncationCheck(this::clientFor),
                config.cluster().isEmpty());
        this.check = new DiskCheck(
                guard,
                servers,
                config.cluster()
                        .map(it -> new ReplicaComparison(
                                ownName,
                                servers::all,
                                servers::inLogOrder,
                                known::imperfectNodes,
                                this::isWholeOn,
                                clock)),
                truncations,
                Optional.of(config.dataDir().resolve(DamageEntry.DATABASE))
                        .filter(file -> config.store() != StoreKind.KV));
        this.repair = config.cluster()
                .map(it -> new ReplicaRepair(
                        config,
                        child,
                        servers,
                        known,
                        new RepairCheck(guard, servers, known, check, this::isWholeOn),
                        stops));
        this.stops = stops;
        this.suspicions = new SuspicionCheck(guard, check);
        this.stalls = new StallWatch(ownName);
        this.background = new BackgroundCheck(check, period);
        this.exchange = new DamageExchange(ownName, child::controlConnection, known, this::ownReplicas, this::answer);
        this.runaways = new RunawayWatch(child, stops);
    }

    private void repeat(String what, PeriodicService.Pass work, long pauseMillis) {
        service.repeat(what, Duration.ofMillis(LEAD_MILLIS), () -> Duration.ofMillis(pauseMillis), () -> {
            try {
                work.run();
            } catch (StoreException | IllegalStateException notConnected) {
                log.debug("{} cannot be checked without the server", what, notConnected);
            }
        });
    }

    /** Learns of the others' damage if this node has any, since the last replica of a stream must not be set aside too. */
    public void join(Connection meeting) {
        guard.joinCluster(stream -> known.unfitFor(ownName, stream).size());
        try {
            if (guard.damage().entries().stream().anyMatch(entry -> entry.phase() == Phase.DAMAGED)) {
                exchange.confer(meeting);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Begins to report the damage that is known, and to repair it. */
    public void start() {
        guard.damage().onChange(exchange::announce);
        suspicions.start();
        known.onSuspicion(this::suspect);
        exchange.start();
        service.useThreads(repair.isPresent() ? 6 : 4); // one for each loop, since any of them can wait long
        repeat("the ends of the streams", this::checkEnds, ENDS_MILLIS);
        repeat(
                "the growth",
                new EmptiedBlockWatch(child, servers, truncations::latestReport, stops)::look,
                GROWTH_MILLIS);
        if (repair.isPresent()) {
            repeat("the leads", repair.get()::yieldLeads, LEAD_MILLIS);
            repeat("the repairs", repair.get()::advance, REPAIR_MILLIS);
            repeat("the counts", this::compareCounts, COMPARISON_PAUSE.toMillis());
        } else {
            repeat("the repairs", this::reportBadRecords, REPAIR_MILLIS);
        }
    }

    /** Has the other nodes read their buckets, since this node may fill its views from any of them. */
    public void confirmBuckets() {
        DiskRequest request = DiskRequest.check(
                Arrays.stream(Bucket.values()).map(Bucket::stream).toList());
        for (String node : servers.others()) {
            try {
                request.ask(child.controlConnection(), node, CONFIRMATION_SILENCE, CheckProgress.NONE)
                        .ifPresent(report -> known.put(
                                node,
                                report.replicas().stream()
                                        .filter(replica -> replica.node().equals(node))
                                        .toList()));
            } catch (IOException | StoreException e) {
                log.info("the buckets of another node are not confirmed: {}", e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /**
     * Reports the streams that a node without a cluster has lost. Call it before the keepers create missing ones.
     *
     * @throws FatalException when they cannot be listed
     */
    public void findLostStreams(Store store) {
        try {
            guard.findLostAtStart(store::isDeleted);
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.TRY_AGAIN,
                    "the streams cannot be listed (" + e + "): check the disk, and start the node again",
                    e);
        }
    }

    /**
     * Begins to check the disk in the background.
     *
     * @param distrust makes the store read a stream again, if it has a view of it
     */
    public void watch(Consumer<String> distrust, AffectedRooms names) {
        known.onNewDamage(distrust);
        // The store has been reading since it opened, before anybody would have told it.
        known.all().stream()
                .filter(DamagedReplica::isOpen)
                .map(DamagedReplica::stream)
                .forEach(distrust);
        roomNames = Optional.of(names);
        service.repeat("the damaged rooms", Duration.ofMillis(NAMING_MILLIS), this::nameRooms);
        background.start();
    }

    private void checkEnds() throws InterruptedException {
        try {
            guard.findLostStreams(stream -> false);
            truncations.look(stream -> false);
        } catch (IOException | StoreException | IllegalStateException unanswered) {
            log.debug("the ends of the streams cannot be checked: {}", unanswered.getMessage());
            runaways.explainSilence();
        }
    }

    /** Asks for the restart in which a single node takes bad records out. Its server would drop their whole blocks at a trim. */
    private void reportBadRecords() {
        StopKeeper.Observation observation = stops.observe();
        observation.report(StopCause.STUCK_STREAM, guard.hasStuckStream(), this::lookForAllTruncations);
        observation.report(StopCause.BAD_RECORDS, guard.hasFoundDamageSinceStart(), this::lookForAllTruncations);
    }

    /** Finds the damage of which only the running server knows. */
    private void lookForAllTruncations() {
        try {
            truncations.look(stream -> true);
        } catch (IOException e) {
            log.debug("the ends of the streams cannot be checked: {}", e.getMessage());
        }
    }

    private void compareCounts() throws InterruptedException {
        List<ServerReport> reports = servers.all();
        for (String stream : stalls.look(reports)) {
            boolean isKnown = guard.damage().find(stream).isPresent();
            if (!isKnown && !guard.hasWriteFailed() && isCurrentForLeader(stream)) {
                guard.found(stream, List.of(FileFault.withoutRecords("nats-server has stopped storing new records")));
            }
        }
        check.compare(stream -> true, reports, doubt -> log.info("{}", doubt));
    }

    private boolean isWholeOn(String node, String stream) throws IOException, InterruptedException {
        try {
            return DiskRequest.check(List.of(stream))
                    .ask(child.controlConnection(), node, CheckProgress.NONE)
                    .filter(report -> report.vouchesFor(stream))
                    .isPresent();
        } catch (StoreException notConnected) {
            throw new IOException(notConnected.getMessage(), notConnected);
        }
    }

    /** Asks for the state of a stream, in which its leader marks the replicas that it is sending records to. */
    private boolean isCurrentForLeader(String stream) {
        try {
            return clientFor(stream)
                    .probeStatus(stream, STATUS_LIMIT)
                    .filter(status -> status.behind().stream()
                            .noneMatch(lag -> lag.server().equals(ownName)))
                    .isPresent();
        } catch (StreamUnavailableException e) {
            return false;
        }
    }

    private JetStreamClient clientFor(String stream) {
        ConnectionSource account = StreamKinds.isBucket(stream) ? child::controlConnection : child::historyConnection;
        return new JetStreamClient(account, System::nanoTime);
    }

    private void suspect(String stream) {
        if (suspicions.add(stream) && repair.isPresent()) {
            exchange.tellAll(new DiskRequest(Action.SUSPECT, List.of(stream)));
        }
    }

    private void nameRooms() {
        List<String> streams =
                guard.damage().entries().stream().map(DamageEntry::stream).toList();
        rooms.keySet().retainAll(streams);
        for (String stream : streams) {
            roomNames.ifPresent(names -> rooms.put(stream, names.of(stream)));
        }
    }

    private List<DamagedReplica> ownReplicas() {
        return guard.damage().entries().stream()
                .map(entry -> DamagedReplica.of(
                        ownName,
                        entry,
                        isLost(entry),
                        rooms.getOrDefault(entry.stream(), AffectedRooms.byName(entry.stream())),
                        repair.map(it -> it.obstacleOf(entry.stream())).orElse("")))
                .toList();
    }

    private boolean isLost(DamageEntry entry) {
        return repair.map(it -> it.isLost(entry.stream())).orElse(true);
    }

    /** Does what a request asks for, and returns the damage that is known then. */
    public DiskReport answer(DiskRequest request, CheckProgress progress) throws InterruptedException {
        Predicate<String> streams = request.streams().isEmpty() ? stream -> true : request.streams()::contains;
        DiskCheck.Result result = new DiskCheck.Result(List.of(), 0);
        switch (request.action()) {
            case REPORT, LEASE -> {}
            case CHECK -> result = check.run(streams, progress);
            case SUSPECT -> request.streams().forEach(suspicions::add);
            case REPAIR -> repair.ifPresent(ReplicaRepair::request);
            case ACCEPT_LOSS -> acceptLosses(streams);
        }
        if (request.action() == Action.CHECK && request.streams().isEmpty()) {
            nameRooms();
        }
        exchange.announce();
        boolean isRepairing = request.action() == Action.LEASE
                ? !stops.grantLease()
                : repair.filter(it -> stops.isLeaving() || it.isCopying()).isPresent();
        return new DiskReport(ownName, known.all(), result.unchecked(), result.bytes(), isRepairing);
    }

    private void acceptLosses(Predicate<String> streams) {
        for (DamagedReplica replica : ownReplicas()) {
            if (replica.mayBeGivenUp() && streams.test(replica.stream())) {
                guard.damage().change(replica.stream(), Phase.ACCEPTED);
                log.warn("the operator has accepted the loss in {}", replica.stream());
            }
        }
    }

    @Override
    public void close() {
        background.close();
        service.close();
        suspicions.close();
        exchange.close();
    }
}
