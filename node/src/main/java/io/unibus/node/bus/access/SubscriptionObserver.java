package io.unibus.node.bus.access;

import io.unibus.node.bus.login.BusPermissions;
import io.unibus.node.bus.login.SubjectAllowlist;
import io.unibus.node.bus.system.ConnectionId;
import io.unibus.node.bus.system.ServerRequests;
import io.unibus.node.control.BusAccess;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.control.DenialReason;
import io.unibus.protocol.Endpoint;
import io.unibus.store.errors.StoreException;
import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the subscriptions that bus-auth {@code enforce} would refuse, with {@code soft}. Periodically lists the
 * subscriptions of each connection to this node whose endpoint is proven and an active user. Each subject is counted
 * once per connection.
 *
 * <p>Subscriptions that end between two checks are missed, and connections with more than {@value #MAX_SUBSCRIPTIONS}
 * subscriptions are skipped. Thread-safe; closed by {@link LoginObserver}.
 */
public final class SubscriptionObserver implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SubscriptionObserver.class);

    private static final Duration INTERVAL = Duration.ofSeconds(15);
    private static final Duration AFTER_LOGIN = Duration.ofSeconds(1);
    /** The pause after a check, as a multiple of the time that the check took. */
    private static final int PAUSE_FACTOR = 9;

    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    /** Limits the observed connections. Higher than one node's share of the connections that a cluster admits. */
    private static final int MAX_CONNECTIONS = 50_000;
    /**
     * Limits the size of an answer: a subject can have 4 KiB, and even the largest answer must fit into the memory of
     * the node.
     */
    static final int MAX_SUBSCRIPTIONS = 1_000;
    /** Limits the counted subjects that are remembered for one connection; further ones are not counted. */
    private static final int MAX_COUNTED = 100;

    /** Limits the counted subjects that are remembered for all connections together. */
    private static final int MAX_COUNTED_IN_ALL = 50_000;
    /** The length to which counted subjects are cut off; no subject of a room is longer. */
    private static final int REMEMBERED_LENGTH = 255;

    private static final int MAX_UNANSWERED = 3;
    private static final int PRINTED_LENGTH = 100;

    private final DenialCounter denials;
    private final ServerRequests servers;
    private final Supplier<Optional<String>> ownServer;
    private final String account;
    private final LongSupplier nanoTime;
    private final PeriodicService worker = new PeriodicService("bus-subscription-observer", log);
    private final Map<ConnectionId, Observed> connections = new ConcurrentHashMap<>();

    private volatile Optional<ControlPlane> control = Optional.empty();
    private boolean isCheckScheduled;
    private Duration lastDuration = Duration.ZERO;

    // used by the worker only
    private final Map<Endpoint, Long> lastLogged = new HashMap<>();
    private int countedInAll;

    /**
     * @param ownServer the id of this node's server; empty while it is not running
     * @param account the account of the connections
     */
    public SubscriptionObserver(
            DenialCounter denials,
            ServerRequests servers,
            Supplier<Optional<String>> ownServer,
            String account,
            LongSupplier nanoTime) {
        this.denials = denials;
        this.servers = servers;
        this.ownServer = ownServer;
        this.account = account;
        this.nanoTime = nanoTime;
    }

    /** The state of one observed connection. Used by the worker only, except for its endpoint. */
    private static final class Observed {
        private final Endpoint endpoint;
        private final Set<String> counted = new HashSet<>();
        private boolean missing;
        private boolean loggedTooMany;
        private boolean loggedUnanswered;

        Observed(Endpoint endpoint) {
            this.endpoint = endpoint;
        }
    }

    /** Begins to check subscriptions. */
    void open(ControlPlane present) {
        control = Optional.of(present);
        worker.repeat(
                "the subscriptions",
                AFTER_LOGIN,
                () -> Duration.ofMillis(Math.max(INTERVAL.toMillis(), pauseMillis())),
                this::check);
    }

    /** Observes a connection from now on. Its first check is soon. */
    void follow(ConnectionId id, Endpoint endpoint) {
        if (connections.size() < MAX_CONNECTIONS) {
            connections.put(id, new Observed(endpoint));
            scheduleCheck();
        }
    }

    private void scheduleCheck() {
        long pause;
        synchronized (this) {
            if (isCheckScheduled) {
                return;
            }
            isCheckScheduled = true;
            pause = Math.max(AFTER_LOGIN.toMillis(), pauseMillis());
        }
        worker.after(pause, this::checkAfterLogin);
    }

    private void checkAfterLogin() {
        synchronized (this) {
            isCheckScheduled = false;
        }
        check();
    }

    private synchronized long pauseMillis() {
        return lastDuration.toMillis() * PAUSE_FACTOR;
    }

    private void check() {
        long begun = nanoTime.getAsLong();
        lastLogged.values().removeIf(last -> begun - last > LOG_INTERVAL.toNanos());
        Optional<ControlPlane> present = control;
        Optional<String> server = ownServer.get();
        if (present.isEmpty() || server.isEmpty()) {
            return;
        }
        try {
            checkConnections(server.get(), present.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | IllegalStateException | StoreException e) {
            log.debug("subscriptions could not be checked: {}", e.getMessage());
        }
        synchronized (this) {
            lastDuration = Duration.ofNanos(nanoTime.getAsLong() - begun);
        }
    }

    /**
     * Checks all observed connections. Stops after {@link #MAX_UNANSWERED} time-outs, so that a silent server does not
     * block it for long.
     */
    private void checkConnections(String server, ControlPlane present) throws ExecutionException, InterruptedException {
        connections.keySet().removeIf(id -> !id.serverId().equals(server));
        Map<Long, Long> open = servers.subscriptionCounts(server, account);
        connections
                .entrySet()
                .removeIf(entry ->
                        isGone(entry.getValue(), open.containsKey(entry.getKey().number())));
        countedInAll = connections.values().stream()
                .mapToInt(connection -> connection.counted.size())
                .sum();
        Map<Endpoint, Optional<SubjectAllowlist>> allowed = new HashMap<>();
        int unanswered = 0;
        for (Map.Entry<ConnectionId, Observed> entry : connections.entrySet()) {
            long subscriptions = open.getOrDefault(entry.getKey().number(), 0L);
            Observed connection = entry.getValue();
            if (subscriptions > 0) {
                Optional<SubjectAllowlist> list =
                        allowed.computeIfAbsent(connection.endpoint, endpoint -> subscribable(present, endpoint));
                if (list.isPresent() && !tryCheck(entry.getKey(), connection, subscriptions, list.get())) {
                    unanswered++;
                }
                if (unanswered >= MAX_UNANSWERED) {
                    return;
                }
            }
        }
    }

    /**
     * Returns whether a connection is gone: it must be missing in two lists in a row, since reading a list page by page
     * can skip an entry.
     */
    private static boolean isGone(Observed connection, boolean isOpen) {
        boolean before = connection.missing;
        connection.missing = !isOpen;
        return before && !isOpen;
    }

    /**
     * Returns the subjects that an endpoint may subscribe to; empty if it could not log in at all, which is counted as
     * such.
     */
    private static Optional<SubjectAllowlist> subscribable(ControlPlane present, Endpoint endpoint) {
        return present.busAccess(endpoint) instanceof BusAccess.Granted granted
                ? Optional.of(BusPermissions.subscribable(endpoint, granted.rooms()))
                : Optional.empty();
    }

    private boolean tryCheck(ConnectionId id, Observed connection, long subscriptions, SubjectAllowlist allowed)
            throws InterruptedException {
        try {
            checkConnection(id, connection, subscriptions, allowed);
            return true;
        } catch (ExecutionException e) {
            if (!connection.loggedUnanswered) {
                connection.loggedUnanswered = true;
                log.info(
                        "the subscriptions of a connection of {} could not be checked, trying again: {}",
                        connection.endpoint,
                        e.getMessage());
            }
            return false;
        }
    }

    private void checkConnection(ConnectionId id, Observed connection, long subscriptions, SubjectAllowlist allowed)
            throws ExecutionException, InterruptedException {
        Optional<List<String>> subjects =
                subscriptions > MAX_SUBSCRIPTIONS ? Optional.empty() : servers.subscriptions(id);
        if (subjects.isPresent()) {
            subjects.get().stream()
                    .filter(subject -> !allowed.covers(subject))
                    .forEach(subject -> count(connection, subject));
        } else if (!connection.loggedTooMany) {
            connection.loggedTooMany = true;
            log.info(
                    "a connection of {} has {} subscriptions, too many to check whether bus-auth enforce would refuse any",
                    connection.endpoint,
                    subscriptions);
        }
    }

    private void count(Observed connection, String subject) {
        String remembered = subject.substring(0, Math.min(subject.length(), REMEMBERED_LENGTH));
        if (connection.counted.size() >= MAX_COUNTED
                || countedInAll >= MAX_COUNTED_IN_ALL
                || !connection.counted.add(remembered)) {
            return;
        }
        countedInAll++;
        denials.count(DenialCounter.Door.BUS, Optional.of(connection.endpoint), DenialReason.SUBSCRIPTION_NOT_ALLOWED);
        if (lastLogged.putIfAbsent(connection.endpoint, nanoTime.getAsLong()) == null) {
            log.info(
                    "{} subscribes to {}, which bus-auth enforce would refuse",
                    connection.endpoint,
                    printable(subject));
        }
    }

    /** Returns a subject in a form that is safe in a log line: shortened, and without control characters. */
    static String printable(String subject) {
        String begin = subject.substring(0, Math.min(subject.length(), PRINTED_LENGTH));
        return begin.replaceAll("[^!-~]", "?") + (subject.length() > PRINTED_LENGTH ? "..." : "");
    }

    @Override
    public void close() {
        worker.close();
    }
}
