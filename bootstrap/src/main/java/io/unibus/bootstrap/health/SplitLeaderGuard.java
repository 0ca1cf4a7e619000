package io.unibus.bootstrap.health;

import io.unibus.bootstrap.RouteMap;
import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node's server hand its leaderships to servers that have all routes, while it lacks one. The server at the other end
 * of that route hears no leader, and so deposes one after the other until such a server happens to win. Thread-safe; started once,
 * closed by whoever started it.
 */
public final class SplitLeaderGuard implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SplitLeaderGuard.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** The servers close their routes to a lost node at different moments, which looks like a missing route. */
    private static final int CHECKS_BEFORE_HANDOVER = 3;

    private final String ownName;
    private final Supplier<ClusterState> state;
    private final Handover handover;
    private final PeriodicService service = new PeriodicService("split-leader-guard", log);

    /** The time of the survey that first showed the gap. A later one must confirm it, however long that takes. */
    private Instant firstSurvey = Instant.MIN;

    private int checksWithGap;

    /** Hands over leaderships, as {@link Leaderships#giveUpTo} does. */
    @FunctionalInterface
    public interface Handover {
        /** Returns the number of groups that were given up. */
        int to(Set<String> servers) throws InterruptedException;
    }

    /** Creates the guard. Call {@link #start} to begin. */
    public SplitLeaderGuard(String ownName, Supplier<ClusterState> state, Handover handover) {
        this.ownName = ownName;
        this.state = state;
        this.handover = handover;
    }

    public void start() {
        service.repeat("the routes of the leaders", PERIOD, this::check);
    }

    void check() throws InterruptedException {
        ClusterState survey = state.get();
        firstSurvey = checksWithGap == 0 ? survey.at() : firstSurvey;
        RouteMap now = survey.routes();
        Set<String> ends = new HashSet<>();
        now.gaps().forEach(gap -> ends.addAll(List.of(gap.one(), gap.other())));
        checksWithGap = ends.contains(ownName) ? Math.min(checksWithGap + 1, CHECKS_BEFORE_HANDOVER) : 0;
        Set<String> successors = new HashSet<>(now.neighborsOf(ownName));
        successors.removeAll(ends);
        boolean lasts = checksWithGap == CHECKS_BEFORE_HANDOVER && !survey.at().equals(firstSurvey);
        int groups = lasts && !successors.isEmpty() ? handover.to(successors) : 0;
        if (groups > 0) {
            log.info("gave up the leadership of {} Raft groups, since this node lacks a route", groups);
        }
    }

    @Override
    public void close() {
        service.close();
    }
}
