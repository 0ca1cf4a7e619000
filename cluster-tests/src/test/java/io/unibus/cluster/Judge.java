package io.unibus.cluster;

import io.unibus.protocol.Endpoint;
import io.unibus.testsupport.FullTier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks what must be true of a cluster after any faults. Each method returns the violations that it found, in words;
 * it repairs and excuses none.
 *
 * <p>A {@code Workload} of clients uses all nodes while faults happen, and records requests and responses. The
 * {@code Judge} compares them with what each node shows, and with a snapshot of the store:
 *
 * <ul>
 *   <li>no acknowledged change is lost, no refused or unrequested one was applied, and an unanswered one happened
 *       completely or not at all;
 *   <li>each encrypted room has a valid chain that ends with its members, and the sealed keys of each epoch come from
 *       one author and cover them;
 *   <li>no request is refused without a reason, and no node failed (HTTP 500, or an unexpected ERROR);
 *   <li>no epoch decreases, and no revoked user is admitted, nor anybody without a quorum, later than the configured
 *       staleness allows.
 * </ul>
 */
public final class Judge {
    public static final Duration MAX_STALENESS = Duration.ofSeconds(2);
    public static final Duration OP_TIMEOUT = Duration.ofSeconds(2);
    /** The longest time after a revocation, or the loss of a quorum, for which a node may still say yes. */
    public static final Duration REVOCATION_BOUND = MAX_STALENESS.plus(OP_TIMEOUT);

    private final History history;
    /** The moment of a request at which the node is taken to have said yes. */
    private final ToLongFunction<Operation> admittedAt;

    /** Makes a judge by whom a yes counts when it arrives. */
    public Judge(History history) {
        this(history, Operation::end);
    }

    private Judge(History history, ToLongFunction<Operation> admittedAt) {
        this.history = history;
        this.admittedAt = admittedAt;
    }

    /** Returns all violations of a workload that has stopped, on a cluster at rest. */
    public static List<String> violations(Workload workload) {
        // A busy machine can delay a timely answer. No load excuses a yes to a request that began too late.
        Judge judge = new Judge(workload.history(), FullTier.isRunning() ? Operation::end : Operation::begin);
        List<String> violations = new ArrayList<>(judge.failures());
        violations.addAll(judge.epochsThatShrank());
        violations.addAll(judge.revokedWhoWereAdmitted(workload.users()));
        violations.addAll(judge.admittedWithoutQuorum());
        violations.addAll(judge.groundlessRefusals(workload.soleWriters()));
        Await.pause(MAX_STALENESS); // what a node shows may be that old
        workload.cluster().nodes().parallelStream()
                .flatMap(node -> contradictions(workload, node))
                .forEachOrdered(violations::add);
        try (StoreCopy copy = workload.cluster().copy()) {
            workload.comparisonsOfAll(copy.view())
                    .flatMap(comparison -> contradictions("the store", comparison))
                    .forEach(violations::add);
        }
        return violations;
    }

    private static Stream<String> contradictions(Workload workload, ClusterNode node) {
        return workload.comparisons(node).flatMap(comparison -> contradictions(node.toString(), comparison));
    }

    private static Stream<String> contradictions(String where, Runnable comparison) {
        try {
            comparison.run();
            return Stream.empty();
        } catch (AssertionError | RuntimeException e) {
            return Stream.of(where + ": " + e);
        }
    }

    /** Returns the requests that failed. A node may be unavailable and may refuse, but never fail. */
    List<String> failures() {
        return history.operations().stream()
                .filter(operation -> operation.answer().contains("500 "))
                .map(operation -> "failed: " + operation)
                .toList();
    }

    /**
     * Returns the refusals for which there can be no reason: that a room with a fresh id exists already, and any
     * refusal of a client whose rooms nobody else changes.
     */
    List<String> groundlessRefusals(Set<Endpoint> soleWriters) {
        return history.operations().stream()
                .filter(operation -> !operation.isOk() && !operation.isUnavailable())
                .filter(operation -> !isDueToWrongClock(operation))
                .filter(operation -> soleWriters.contains(operation.caller())
                        || operation.answer().equals(Operation.OTHER_TIME)
                        || (operation.name().equals("create")
                                && operation.answer().equals("409 room-exists")))
                .map(operation -> "refused without a reason: " + operation + before(operation))
                .toList();
    }

    private boolean isDueToWrongClock(Operation operation) {
        return operation.answer().equals(Operation.OTHER_TIME)
                && history.faults().stream()
                        .anyMatch(fault -> fault.kind().equals(FaultKind.WRONG_CLOCK.name())
                                && fault.nodes().contains(operation.node())
                                && operation.end() - fault.begin() > 0
                                && operation.begin() - fault.recovered() < 0);
    }

    private String before(Operation operation) {
        return history.operations().stream()
                .filter(other -> other.caller().equals(operation.caller())
                        && other.object().equals(operation.object())
                        && other.end() <= operation.begin())
                .max(Comparator.comparingLong(Operation::end))
                .map(last -> ", after " + last)
                .orElse("");
    }

    /**
     * Returns the answers that showed a smaller epoch than one before. The same node must never do that, and another
     * only until the staleness is over.
     */
    List<String> epochsThatShrank() {
        List<String> violations = new ArrayList<>();
        Map<String, List<Operation>> byRoom = history.operations().stream()
                .filter(operation -> operation.isOk() && operation.epoch() > 0)
                .collect(Collectors.groupingBy(Operation::object));
        for (List<Operation> operations : byRoom.values()) {
            violations.addAll(shrunken(operations, MAX_STALENESS));
            operations.stream()
                    .collect(Collectors.groupingBy(Operation::node))
                    .values()
                    .forEach(ofNode -> violations.addAll(shrunken(ofNode, Duration.ZERO)));
        }
        return violations;
    }

    private static List<String> shrunken(List<Operation> operations, Duration tolerance) {
        List<Operation> byBegin = new ArrayList<>(operations);
        byBegin.sort(Comparator.comparingLong(Operation::begin));
        List<Operation> byEnd = new ArrayList<>(operations);
        byEnd.sort(Comparator.comparingLong(Operation::end));
        List<String> violations = new ArrayList<>();
        Optional<Operation> highest = Optional.empty();
        int ended = 0;
        for (Operation operation : byBegin) {
            while (byEnd.get(ended).end() + tolerance.toNanos() < operation.begin()) {
                Operation earlier = byEnd.get(ended++);
                if (highest.isEmpty() || earlier.epoch() > highest.get().epoch()) {
                    highest = Optional.of(earlier);
                }
            }
            if (highest.isPresent() && operation.epoch() < highest.get().epoch()) {
                violations.add("epoch shrank from " + highest.get() + " to " + operation);
            }
        }
        return violations;
    }

    List<String> revokedWhoWereAdmitted(UserLedger users) {
        Map<?, Long> revocations = new HashMap<>(users.revocations());
        List<String> violations = new ArrayList<>();
        for (Operation operation : history.operations()) {
            Long revokedAt = revocations.get(operation.caller());
            if (operation.isOk() && revokedAt != null && isTooLate(operation, revokedAt)) {
                violations.add(
                        "admitted " + millis(operation.end() - revokedAt) + " ms after the revocation: " + operation);
            }
        }
        return violations;
    }

    /** Returns the longest time from the answer to a revocation to the last yes to that user. */
    public Duration longestAdmission(UserLedger users) {
        Map<?, Long> revocations = new HashMap<>(users.revocations());
        return Duration.ofNanos(history.operations().stream()
                .filter(operation -> operation.isOk() && revocations.containsKey(operation.caller()))
                .mapToLong(operation -> operation.end()
                        - Optional.ofNullable(revocations.get(operation.caller()))
                                .orElseThrow())
                .max()
                .orElse(0));
    }

    public List<String> admittedWithoutQuorum() {
        List<String> violations = new ArrayList<>();
        for (Fault fault : history.faults()) {
            if (!fault.withoutQuorum().isEmpty()) {
                history.operations().stream()
                        .filter(operation -> operation.isOk()
                                && fault.withoutQuorum().contains(operation.node())
                                && isTooLate(operation, fault.struck())
                                && operation.end() - fault.healing() < 0)
                        .map(operation -> "admitted " + millis(operation.end() - fault.struck())
                                + " ms after the quorum was lost: " + operation)
                        .forEach(violations::add);
            }
        }
        return violations;
    }

    private boolean isTooLate(Operation operation, long sinceNanos) {
        return admittedAt.applyAsLong(operation) - sinceNanos > REVOCATION_BOUND.toNanos();
    }

    private static long millis(long nanos) {
        return Duration.ofNanos(nanos).toMillis();
    }
}
