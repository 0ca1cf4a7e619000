package io.unibus.benchmarks;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The parts of {@code bin/bench}, in the order in which they run. */
enum BenchmarkPart {
    GROWTH,
    CLIENT,
    CALLS,
    WEBSOCKET,
    PORTS,
    DISTANCE,
    HISTORIES,
    GATEWAY,
    COST,
    WAITS,
    STEPS,
    TURNS,
    TASKS,
    FEATURES,
    FILES,
    FLOW_MEMORY,
    JOB_SEARCH,
    JOB_TENANTS,
    JOB_RATES,
    JOB_BACKLOG,
    JOB_FLOWS,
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
        return this == CLIENT || this == CALLS || this == JOB_RATES;
    }

    /** Returns why the part does not run with {@code enforce} and TLS; empty if it does. */
    private Optional<String> whyNotAsDeployed() {
        return switch (this) {
            case GROWTH -> Optional.of("it measures the store, with a load whose requests are not signed");
            case HISTORIES -> Optional.of("it measures storage, whose cost the grants and ciphers would hide");
            default -> Optional.empty();
        };
    }

    void run(BenchmarkRun run) throws Exception {
        whyNotAsDeployed().ifPresent(why -> run.say("not with enforce and TLS, since " + why));
        switch (this) {
            case GROWTH -> GrowthBenchmark.run(run);
            case CLIENT -> new ClientBenchmark(run).run();
            case CALLS -> new CallBenchmark(run).run();
            case WEBSOCKET -> new WebSocketBenchmark(run).run();
            case PORTS -> new PortBenchmark(run).run();
            case DISTANCE -> DistanceBenchmark.run(run);
            case FILES -> new FileBenchmark(run).run();
            case HISTORIES -> ManyHistoriesBenchmark.run(run);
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
            case JOB_CLUSTER -> new JobSpeedBenchmark(run).measureCluster();
        }
    }
}
