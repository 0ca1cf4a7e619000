package io.unibus.client.internal.bus;

import io.unibus.client.internal.http.HttpProxy;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ElasticPool;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import javax.net.ssl.SSLContext;

/**
 * Chooses the way to the bus for each link of one client: the bus's own ports before {@code /bus}, unless only {@code /bus}
 * has worked so far. The next address is tried as soon as those before it have failed or have been silent for a moment, as in
 * RFC 8305, so one that swallows packets delays little. Not thread-safe.
 */
final class BusDialer {
    /**
     * The number of races in a row in which a port is reached but the login fails, before {@code /bus} is tried too. That
     * mostly leads to the same servers, and one that starts or reloads refuses logins for a moment.
     */
    private static final int MAX_FAILED_LOGINS = 2;

    private static final int LOOK_MILLIS = 25;

    private final Set<BusTransport> transports;
    private final Optional<SSLContext> tls;
    private final Function<URI, Optional<HttpProxy>> proxies;
    private final ThreadFactory threads = ElasticPool.named("unibus-dial");
    private final Set<URI> worked = new HashSet<>();
    private int failedLogins;

    BusDialer(Set<BusTransport> transports, Optional<SSLContext> tls, Function<URI, Optional<HttpProxy>> proxies) {
        this.transports = Set.copyOf(transports);
        this.tls = tls;
        this.proxies = proxies;
    }

    /** Returns a link to the first server that answers and lets this client in; fails like {@link BusLink.Connector#connect}. */
    BusLink connect(BusServers servers, BusAttempt.Login login) throws IOException, InterruptedException {
        Race race = new Race(login);
        for (URI address : inOrder(servers.addresses())) {
            boolean hasWorked = worked.contains(address);
            BiPredicate<String, String> isExpected = (id, name) -> servers.expects(address, id, name, hasWorked);
            race.waiting.add(new BusAttempt(address, proxyFor(address), tls, isExpected));
        }
        try {
            return race.run();
        } finally {
            race.running.forEach(BusAttempt::cancel);
        }
    }

    private Optional<HttpProxy> proxyFor(URI address) {
        return BusTransport.of(address) == BusTransport.WEBSOCKET ? proxies.apply(address) : Optional.empty();
    }

    private List<URI> inOrder(List<URI> addresses) {
        boolean hasOnlyWebSocketWorked = !worked.isEmpty()
                && worked.stream().allMatch(address -> BusTransport.of(address) == BusTransport.WEBSOCKET);
        BusTransport first = hasOnlyWebSocketWorked ? BusTransport.WEBSOCKET : BusTransport.NATS;
        return addresses.stream()
                .filter(address -> transports.contains(BusTransport.of(address)))
                .sorted(Comparator.comparing(address -> BusTransport.of(address) != first))
                .toList();
    }

    /** The attempts for one link. Of those whose server has greeted, the first in their order wins unless it fails. */
    private final class Race {
        private final BusAttempt.Login login;
        private final Deque<BusAttempt> waiting = new ArrayDeque<>();
        private final List<BusAttempt> running = new ArrayList<>();
        private final Map<BusAttempt, IOException> failures = new LinkedHashMap<>();
        private final Semaphore ends = new Semaphore(0);
        private boolean isPortReached;

        Race(BusAttempt.Login login) {
            this.login = login;
        }

        BusLink run() throws IOException, InterruptedException {
            while (!waiting.isEmpty() || !running.isEmpty()) {
                if (!waiting.isEmpty() && running.stream().allMatch(BusAttempt::isSilent)) {
                    BusAttempt next = waiting.remove();
                    running.add(next);
                    next.start(threads, login, ends::release);
                }
                ends.tryAcquire(LOOK_MILLIS, TimeUnit.MILLISECONDS);
                for (BusAttempt attempt : List.copyOf(running)) {
                    attempt.failure().ifPresent(failure -> drop(attempt, failure));
                }
                Optional<BusAttempt> leader =
                        running.stream().filter(BusAttempt::isGreeted).findFirst();
                Optional<BusLink> link = leader.flatMap(BusAttempt::link);
                if (link.isPresent()) {
                    keep(leader.orElseThrow());
                    return link.get();
                }
            }
            failedLogins = isPortReached ? failedLogins + 1 : 0;
            throw BusUnreachedException.of(failures);
        }

        private void drop(BusAttempt attempt, IOException failure) {
            running.remove(attempt);
            attempt.cancel();
            failures.put(attempt, failure);
            isPortReached |= attempt.transport() == BusTransport.NATS && attempt.isLoginSent();
            if (isPortReached && failedLogins < MAX_FAILED_LOGINS) {
                waiting.removeIf(other -> other.transport() == BusTransport.WEBSOCKET);
            }
        }

        private void keep(BusAttempt winner) {
            running.remove(winner);
            worked.add(winner.address());
            failedLogins = 0;
            failures.forEach((attempt, why) -> ClientLog.debug("passed over {0}: {1}", attempt, why.getMessage()));
        }
    }
}
