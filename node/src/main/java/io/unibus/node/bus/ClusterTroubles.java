package io.unibus.node.bus;

import io.unibus.bootstrap.ClusterNames;
import io.unibus.embeddednats.LogLine;
import io.unibus.embeddednats.LogListener;
import io.unibus.embeddednats.ServerTrouble;
import io.unibus.embeddednats.ServerTrouble.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reports mistakes in the configuration of the cluster that the child's log reveals. Each is logged once, with the
 * option to check, and again when it reappears after {@link #FORGOTTEN_AFTER}. Thread-safe.
 */
final class ClusterTroubles implements LogListener {
    private static final Logger log = LoggerFactory.getLogger(ClusterTroubles.class);

    /** The time after which a trouble is over. The child logs it with each attempt, at least every few seconds. */
    private static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(15);

    /** Limits the troubles: anyone who can reach the port of the routes can cause them for invented hosts. */
    private static final int MOST = 100;

    private final LongSupplier nanoTime;
    private final Map<Trouble, Long> lastReported = new LinkedHashMap<>();
    /** The servers of other clusters that have dialed in, by their addresses. They have the cluster key. */
    private final Map<String, Caller> callers = new HashMap<>();

    private record Caller(String cluster, long at) {}

    private record Trouble(Kind kind, String advice) {}

    ClusterTroubles(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    @Override
    public void said(LogLine line) {
        Optional<ServerTrouble> found = ServerTrouble.of(line);
        found.ifPresent(this::noteCaller);
        found.filter(trouble -> !endsByItself(trouble))
                .flatMap(trouble ->
                        option(trouble.kind()).map(option -> new Trouble(trouble.kind(), trouble.advice() + option)))
                .ifPresent(this::note);
    }

    private static boolean endsByItself(ServerTrouble trouble) {
        return trouble.clusters()
                .filter(names -> ClusterNames.isOneStillLearning(names.own(), names.other()))
                .isPresent();
    }

    private synchronized void noteCaller(ServerTrouble trouble) {
        trouble.clusters()
                .filter(ServerTrouble.Clusters::hasDialedIn)
                .ifPresent(names ->
                        callers.put(trouble.peer().orElseThrow(), new Caller(names.other(), nanoTime.getAsLong())));
    }

    /** Returns the cluster names of the servers that have lately dialed in and were refused, by their addresses. */
    synchronized Map<String, String> callers() {
        forgetOld();
        return callers.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, caller -> caller.getValue().cluster()));
    }

    /** Returns the present troubles, as sentences. */
    synchronized List<String> present() {
        forgetOld();
        return lastReported.keySet().stream().map(Trouble::advice).toList();
    }

    private synchronized void note(Trouble trouble) {
        forgetOld();
        if (lastReported.size() >= MOST && !lastReported.containsKey(trouble)) {
            return;
        }
        boolean isNew = lastReported.put(trouble, nanoTime.getAsLong()) == null;
        if (isNew) {
            // A server of another cluster can do no harm, and is expected after a restore.
            log.atLevel(trouble.kind() == Kind.OTHER_CLUSTER ? Level.WARN : Level.ERROR)
                    .log("{}", trouble.advice());
        }
    }

    private void forgetOld() {
        long now = nanoTime.getAsLong();
        lastReported.values().removeIf(said -> now - said > FORGOTTEN_AFTER.toNanos());
        callers.values().removeIf(caller -> now - caller.at() > FORGOTTEN_AFTER.toNanos());
    }

    /** Returns the option to check; empty for a trouble that the configuration does not cause. */
    private static Optional<String> option(Kind kind) {
        return switch (kind) {
            case NOT_A_CLUSTER_LISTENER -> Optional.of(" (--routes HOST:PORT,...)");
            case OTHER_LOGIN -> Optional.of(" (--cluster-key FILE: copy the file from a node that works)");
            case OTHER_AUTHORITY ->
                Optional.of(
                        " (--cluster-key FILE: copy the file from a node that works; --cluster HOST:PORT: the address"
                                + " that the others have in --routes)");
            case OTHER_CLUSTER -> Optional.of(". Otherwise check --routes and --cluster-name");
            case SAME_NAME -> Optional.of(" (--name NAME)");
            case UNREACHABLE, NO_QUORUM, STORE_FULL, STORE_FAILED -> Optional.empty();
        };
    }
}
