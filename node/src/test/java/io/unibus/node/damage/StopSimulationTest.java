package io.unibus.node.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.node.damage.SimulatedGroup.Replica;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.node.restart.StopCause;
import io.unibus.node.restart.StopPolicy;
import io.unibus.protocol.SimulationSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the real policies of all nodes through damage, delays, hangs, crashes and rolling restarts that overlap, and then lets them heal. */
final class StopSimulationTest {
    private static final int STORMY_SECONDS = 600;
    private static final int CALM_SECONDS = 1_800;
    private static final int MAX_WAIT_SECONDS = 120;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void noNodeHarmsItsCluster(int size) {
        SimulationSeeds.of(1_000, 516_674_586_689L, 645_385_924_429L)
                .playEach(seed -> new Run(size, new Random(seed * 7_919 + size)).play(seed % 10 == 5));
    }

    private static final class Run implements SimulatedNode.Surroundings {
        private final Random random;
        private final List<SimulatedGroup> groups;
        private final List<SimulatedNode> nodes;
        private final KnownDamage damage = new KnownDamage(() -> this.now * 1_000_000_000L);
        private final Map<StopPolicy, List<Integer>> writeRestarts = new HashMap<>();
        private List<StopPolicy> grantors = List.of();
        private Optional<ReplicaSurvey> survey = Optional.empty();
        private final Map<SimulatedGroup, String> traced = new HashMap<>();
        private final Map<SimulatedNode, Integer> waitedFor = new HashMap<>();
        private int now;
        private int maintained;
        private int operatorStopsAt = -1;
        private int maintenanceEnd;

        Run(int size, Random random) {
            this.random = random;
            this.groups = List.of(new SimulatedGroup("ROOM_a", size), new SimulatedGroup("ROOM_b", size));
            this.nodes = IntStream.range(0, size)
                    .mapToObj(index -> new SimulatedNode(index, this))
                    .toList();
        }

        void play(boolean hasStuckStream) {
            boolean hasOperator = random.nextBoolean();
            groups.get(0).stuckSeconds = hasStuckStream ? STORMY_SECONDS : 0;
            for (; now < STORMY_SECONDS || (now < STORMY_SECONDS + CALM_SECONDS && !isWell()); now++) {
                if (now < STORMY_SECONDS && random.nextInt(25) == 0) {
                    strike(random.nextInt(nodes.size()), groups.get(random.nextInt(groups.size())));
                }
                if (now == operatorStopsAt) {
                    nodes.get(maintained).leave(maintenanceEnd);
                }
                nodes.forEach(node -> node.stepServer(now));
                groups.forEach(group -> group.step(random));
                trace();
                survey = Optional.empty();
                answering().forEach(node -> damage.put(node.name, node.report()));
                if (now == STORMY_SECONDS + CALM_SECONDS / 2) {
                    nodes.forEach(SimulatedNode::acceptLosses);
                }
                nodes.forEach(node -> node.stepDetectors(now, random));
                nodes.forEach(this::judgeWait);
                if (hasOperator && now < STORMY_SECONDS && now > maintenanceEnd) {
                    askToStop((maintained + 1) % nodes.size());
                }
            }
            assertThat(nodes).as("servers at the end").allMatch(node -> node.answers(now) && !node.hasWriteFailed);
            for (SimulatedGroup group : groups) {
                assertThat(group.leader).as("the leader of %s", group.name).isNotNull();
                if (!group.isLossAccepted) {
                    assertThat(group.wholeCopies())
                            .as("whole copies of %s", group.name)
                            .isIn(0L, (long) nodes.size());
                }
            }
        }

        /** Prints each change of a run that was chosen by its seed. */
        private void trace() {
            for (SimulatedGroup group : Long.getLong("unibus.seed") == null || Long.getLong("unibus.seeds") != null
                    ? List.<SimulatedGroup>of()
                    : groups) {
                String state = group + " "
                        + nodes.stream()
                                .map(node -> Optional.ofNullable(node.findings.get(group))
                                        .map(it -> it.phase().name())
                                        .orElse("-"))
                                .toList();
                if (!state.equals(traced.put(group, state))) {
                    System.out.println(now + " " + state);
                }
            }
        }

        private boolean isWell() {
            return nodes.stream().allMatch(node -> node.answers(now) && !node.hasWriteFailed && node.findings.isEmpty())
                    && groups.stream().allMatch(group -> group.leader != null && group.wholeCopies() == nodes.size());
        }

        private Stream<SimulatedNode> answering() {
            return nodes.stream().filter(node -> node.answers(now));
        }

        private void strike(int index, SimulatedGroup group) {
            SimulatedNode node = nodes.get(index);
            Replica replica = group.replicas.get(index);
            switch (random.nextInt(12)) {
                case 0, 1, 2, 3 -> replica.hasHole |= replica.last > 0 && group.stuckSeconds == 0;
                case 4 -> replica.isRaftDamaged |= replica.log > 0 && group.stuckSeconds == 0;
                case 5, 6, 7 -> node.leave(now + 5 + random.nextInt(120));
                case 8, 9 -> node.pausedUntil = node.answers(now - 1) ? now + random.nextInt(40) : node.pausedUntil;
                case 10 -> node.pausedUntil = Integer.MAX_VALUE;
                default -> node.badWritesUntil = now + random.nextInt(120);
            }
        }

        /**
         * Requires that a hole beside a whole leader is repaired in some minutes, however long other nodes and streams are out. The
         * pause after the node's own restarts comes on top, and {@code StopPolicyTest} checks its length.
         */
        private void judgeWait(SimulatedNode node) {
            boolean waits = node.answers(now)
                    && node.badWritesUntil == 0
                    && maintenanceEnd == 0
                    && node.findings.entrySet().stream()
                            .anyMatch(it -> it.getValue().phase() == Phase.DAMAGED
                                    && Optional.ofNullable(it.getKey().leader)
                                            .filter(Replica::isWhole)
                                            .isPresent()
                                    && (it.getValue().hasHole() || answering().count() == nodes.size()));
            int waited = waitedFor.merge(node, 0, (before, none) -> waits ? before + (node.isBackingOff ? 0 : 1) : 0);
            if (waited > MAX_WAIT_SECONDS) {
                throw new AssertionError("second " + now + ": the repair of " + node.name + " still waits");
            }
        }

        private void askToStop(int index) {
            SimulatedNode next = nodes.get(index);
            if (answering().count() == nodes.size()
                    && new RepairPolicy(next.name, survey(), any -> Set.of()).keepsQuorum()
                    && nodes.stream().allMatch(node -> node.equals(next) || node.policy.grantLease(now * 1_000L))) {
                assertThat(nodes).as("repairs at a lease").noneMatch(node -> node.isRepairing && !node.equals(next));
                maintained = index;
                operatorStopsAt = now + 1 + random.nextInt(20);
                maintenanceEnd = operatorStopsAt + 5 + random.nextInt(90);
                grantors = nodes.stream()
                        .filter(node -> !node.equals(next))
                        .map(node -> node.policy)
                        .toList();
            }
        }

        @Override
        public void judgeRestart(int index, StopCause cause) {
            SimulatedNode node = nodes.get(index);
            String what = "second " + now + ": " + node.name + " restarts for " + cause;
            boolean costsQuorum = answering().count() - 1 <= nodes.size() / 2;
            switch (cause) {
                case SILENCE ->
                    assertThat(node.pausedUntil)
                            .as("%s, although it does not hang", what)
                            .isEqualTo(Integer.MAX_VALUE);
                case FAILED_WRITES -> {
                    List<Integer> times = writeRestarts.computeIfAbsent(node.policy, first -> new ArrayList<>());
                    times.add(now);
                    assertThat(times.stream().filter(at -> at > now - 90))
                            .as("%s, without a backoff", what)
                            .hasSizeLessThan(7);
                }
                case EXPOSED_HOLE, SILENT_HOLE ->
                    assertThat(groups).as(what).anyMatch(group -> group.replicas.get(index).hasHole);
                default -> {
                    assertThat(nodes)
                            .as("%s beside another repair", what)
                            .noneMatch(it -> it.isRepairing && it.answers(now));
                    assertThat(costsQuorum && cause == StopCause.RAFT_DAMAGE)
                            .as("%s, and costs the quorum", what)
                            .isFalse();
                    assertThat(grantors.contains(node.policy)
                                    && (now <= operatorStopsAt || (costsQuorum && now < maintenanceEnd)))
                            .as("%s beside an operator's stop", what)
                            .isFalse();
                }
            }
        }

        @Override
        public List<SimulatedGroup> groups() {
            return groups;
        }

        @Override
        public ReplicaSurvey survey() {
            if (survey.isEmpty()) {
                List<ServerReport> reports = answering().map(this::reportOf).toList();
                survey = Optional.of(ReplicaSurvey.of(reports, reports));
            }
            return survey.orElseThrow();
        }

        private ServerReport reportOf(SimulatedNode node) {
            String leader = answering().count() > nodes.size() / 2
                    ? answering().findFirst().orElseThrow().name
                    : "";
            List<ReplicaReport> followers = nodes.stream()
                    .filter(it -> !it.name.equals(leader))
                    .map(it -> new ReplicaReport(it.name, true, !it.answers(now), Duration.ZERO, 0))
                    .toList();
            Map<String, StreamReport> streams = new HashMap<>();
            groups.forEach(group -> streams.put(group.name, group.reportOf(group.replicas.get(nodes.indexOf(node)))));
            return new ServerReport(node.name, node.name, "2.15.1", leader, nodes.size(), followers, streams);
        }

        @Override
        public KnownDamage damage() {
            return damage;
        }

        @Override
        public boolean isAnyRepairingBut(String asking) {
            return answering().anyMatch(node -> !node.name.equals(asking) && node.isBusy());
        }
    }
}
