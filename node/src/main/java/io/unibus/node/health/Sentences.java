package io.unibus.node.health;

import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.health.ClusterState.ReplicaState;
import io.unibus.store.records.Bucket;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Builds the parts of sentences that depend on numbers and names. */
final class Sentences {
    private Sentences() {}

    /** Returns a line of the log as a sentence. It must not begin with a name. */
    static String of(String line) {
        return line.substring(0, 1).toUpperCase(Locale.ROOT) + line.substring(1) + (line.endsWith(".") ? "" : ".");
    }

    /** Returns "a", "a and b" or "a, b and c". */
    static String listed(List<String> names) {
        int last = names.size() - 1;
        return last < 1
                ? String.join("", names)
                : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    }

    static String byNumber(long count, String singular, String plural) {
        return count == 1 ? singular : plural;
    }

    /** Returns "the replica on a is missing, and the replicas on b and c are behind"; empty if all keep up. */
    static Optional<String> aboutReplicas(List<ReplicaState> replicas) {
        List<String> clauses = new ArrayList<>();
        clause(replicas, ReplicaState::isMissing, "missing").ifPresent(clauses::add);
        clause(replicas, replica -> !replica.isMissing() && !replica.keepsUp(), "behind")
                .ifPresent(clauses::add);
        return clauses.isEmpty() ? Optional.empty() : Optional.of(String.join(", and ", clauses));
    }

    private static Optional<String> clause(List<ReplicaState> replicas, Predicate<ReplicaState> test, String state) {
        List<String> names = replicas.stream()
                .filter(test)
                .map(ReplicaState::server)
                .sorted()
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(byNumber(names.size(), "the replica on %s is %s", "the replicas on %s are %s")
                        .formatted(listed(names), state));
    }

    /** Returns "there is no route between a and b, nor between a and c". */
    static String aboutGaps(List<RouteMap.Gap> gaps) {
        return gaps.stream()
                .map(RouteMap.Gap::toString)
                .collect(Collectors.joining(", nor ", "there is no route ", ""));
    }

    /** Returns "all buckets", "bucket a" or "buckets a and b". */
    static String buckets(List<String> names) {
        return names.size() == Bucket.values().length
                ? "all buckets"
                : byNumber(names.size(), "bucket ", "buckets ") + listed(names);
    }
}
