package io.unibus.benchmarks;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The parts of {@code bin/bench}, in the order in which they run. */
enum BenchmarkPart {
    START,
    READS,
    WRITES,
    GROWTH,
    ROOMS,
    ACCESS,
    CLIENT,
    CALLS,
    WEBSOCKET,
    PORTS,
    COMMANDS,
    DISTANCE,
    HISTORY,
    HISTORIES,
    DISK,
    GATEWAY,
    COST,
    WAITS,
    STEPS,
    TURNS,
    TASKS,
    FEATURES,
    FILES,
    FILE_MEMORY,
    FLOW_MEMORY,
    JOB_SEARCH,
    JOB_TENANTS,
    JOB_RATES,
    JOB_BACKLOG,
    JOB_FLOWS,
    JOB_SIZE,
    JOB_CLUSTER;

    static Optional<BenchmarkPart> find(String label) {
        return Stream.of(values()).filter(part -> part.label().equals(label)).findFirst();
    }

    /** Returns the name on the command line. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether the part runs when none is named. */
    boolean isDefault() {
        return compareTo(GROWTH) <= 0;
    }

    /** Returns why the part does not run with {@code enforce} and TLS; empty if it does. */
    private Optional<String> whyNotAsDeployed() {
        return switch (this) {
            case READS, WRITES, GROWTH ->
                Optional.of("it measures the store, with a load whose requests are not signed");
            case ROOMS -> Optional.of("no peer connects to a node");
            case ACCESS -> Optional.of("it measures what enforce alone costs");
            case HISTORY, HISTORIES, DISK ->
                Optional.of("it measures storage, whose cost the grants and ciphers would hide");
            default -> Optional.empty();
        };
    }

    void run(BenchmarkRun run) throws Exception {
        whyNotAsDeployed().ifPresent(why -> run.say("not with enforce and TLS, since " + why));
        switch (this) {
            case START -> StartBenchmark.run(run);
            case READS -> ReadBenchmark.run(run);
            case WRITES -> WriteBenchmark.run(run);
            case GROWTH -> GrowthBenchmark.run(run);
            case ROOMS -> new RoomSizeBenchmark(run).run();
            case ACCESS -> new AccessBenchmark(run).run();
            case CLIENT -> new ClientBenchmark(run).run();
            case CALLS -> new CallBenchmark(run).run();
            case WEBSOCKET -> new WebSocketBenchmark(run).run();
            case PORTS -> new PortBenchmark(run).run();
            case COMMANDS -> CommandBenchmark.run(run);
            case DISTANCE -> DistanceBenchmark.run(run);
            case HISTORY -> new HistoryBenchmark(run).run();
            case FILES -> new FileBenchmark(run).run();
            case FILE_MEMORY -> new FileMemoryBenchmark(run).run();
            case HISTORIES -> ManyHistoriesBenchmark.run(run);
            case DISK -> new DiskBenchmark(run).run();
            case GATEWAY -> new GatewayBenchmark(run).run();
            case COST -> CostBenchmark.run(run);
            case WAITS -> WaitBenchmark.run(run);
            case TASKS -> TaskBenchmark.run(run);
            case FEATURES -> FeatureBenchmark.run(run);
            case TURNS -> TurnBenchmark.run(run);
            case STEPS -> StepBenchmark.run(run);
            case JOB_SEARCH -> JobSearchBenchmark.run(run);
            case JOB_TENANTS -> JobTenantBenchmark.run(run);
            case JOB_RATES -> new JobSpeedBenchmark(run).measureRates();
            case JOB_BACKLOG -> new JobSpeedBenchmark(run).measureBacklogs();
            case JOB_FLOWS -> JobFlowBenchmark.run(run);
            case FLOW_MEMORY -> FlowMemoryBenchmark.run(run);
            case JOB_SIZE -> new JobSizeBenchmark(run).run();
            case JOB_CLUSTER -> new JobSpeedBenchmark(run).measureCluster();
        }
    }
}
