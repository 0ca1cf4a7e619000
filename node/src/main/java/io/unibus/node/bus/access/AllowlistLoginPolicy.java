package io.unibus.node.bus.access;

import io.unibus.node.bus.login.AuthReply;
import io.unibus.node.bus.login.AuthRequest;
import io.unibus.node.bus.login.BusPermissions;
import io.unibus.node.bus.login.FailedLoginDelay;
import io.unibus.node.bus.login.LoginPolicy;
import io.unibus.node.control.BusAccess;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.control.DenialReason;
import io.unibus.node.control.GrantedRoom;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.thread.DaemonWorker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits active users of the allowlist to the subjects of their rooms, with bus-auth {@code enforce}. Thread-safe;
 * closed by {@link EnforcedAccess}.
 *
 * <p>Many clients give up after a refusal, so a login is refused only if the endpoint is unknown or revoked, has no
 * valid signature, or has too many connections. While the store cannot confirm its data, as without a quorum,
 * logins are held and decided later. Signatures are verified first, so that logins without a valid one do not fill the
 * queue.
 */
public final class AllowlistLoginPolicy implements LoginPolicy, AutoCloseable {
    /** Limits how long a login is held. Longer than the connect time-outs of all clients. */
    public static final Duration HOLD_LIMIT = Duration.ofSeconds(30);

    static final int MAX_WAITING = 2_000;
    /** Limits the connections of one endpoint to this node; further ones are refused. */
    static final int MAX_PER_ENDPOINT = 100;

    private static final int MAX_UNVERIFIED = 10_000;
    private static final long RETRY_MILLIS = 100;
    private static final long UNREADABLE_RETRY_MILLIS = 1_000;
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
    private static final Logger log = LoggerFactory.getLogger(AllowlistLoginPolicy.class);

    private final PeerConnectionRegistry registry;
    private final AccessEnforcer enforcer;
    private final DenialCounter denials;
    private final LongSupplier nanoTime;
    private final FailedLoginDelay delays;
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final DaemonWorker verifier = new DaemonWorker("bus-signatures");
    private final DaemonWorker decider = new DaemonWorker("bus-logins");
    private final AtomicInteger unverifiedCount = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong fullLogged = new AtomicLong();
    private final AtomicLong tooManyRoomsLogged = new AtomicLong();
    private volatile boolean holding;

    /** @param enforcer returns the access of endpoints once {@link #open} was called */
    AllowlistLoginPolicy(
            PeerConnectionRegistry registry, AccessEnforcer enforcer, DenialCounter denials, LongSupplier nanoTime) {
        this.registry = registry;
        this.enforcer = enforcer;
        this.denials = denials;
        this.nanoTime = nanoTime;
        this.delays = new FailedLoginDelay(nanoTime);
    }

    /** A login with a valid signature that waits for its decision. */
    private record Login(PeerConnection connection, AuthRequest request, AuthReply reply) {}

    /** Begins to decide logins. Earlier ones were held. */
    void open() {
        opened.complete(null);
    }

    /** Returns how many logins wait for a decision. */
    int waiting() {
        return waiting.get();
    }

    @Override
    public void decide(AuthRequest request, AuthReply reply) {
        if (request.nkey().isEmpty()) {
            answerReauthentication(request, reply);
        } else {
            verify(
                    request,
                    endpoint -> {
                        Optional<DenialReason> denial = request.findSignatureDenial(endpoint);
                        if (denial.isPresent()) {
                            refuseDelayed(request, Optional.of(endpoint), denial.get(), reply);
                        } else {
                            enqueue(new Login(
                                    PeerConnection.local(request, endpoint, nanoTime.getAsLong()), request, reply));
                        }
                    },
                    () -> refuseDelayed(request, Optional.empty(), DenialReason.SIGNATURE_MALFORMED, reply));
        }
    }

    /**
     * Answers a request without a key at once, since the server blocks on it. After a reload of its configuration, the
     * server sends such a request for each connection, including those that have not logged in yet.
     */
    private void answerReauthentication(AuthRequest request, AuthReply reply) {
        Optional<PeerConnection> known = registry.find(request.connection());
        Optional<Set<GrantedRoom>> granted = known.flatMap(PeerConnection::granted);
        if (known.isEmpty() || granted.isEmpty()) {
            refuse(Optional.empty(), DenialReason.SIGNATURE_MISSING, reply);
        } else {
            reply.allow(BusPermissions.of(known.get().endpoint(), granted.get()));
        }
    }

    @Override
    public void recordRemote(AuthRequest request) {
        if (request.nkey().isPresent()) {
            verify(
                    request,
                    endpoint -> {
                        if (request.findSignatureDenial(endpoint).isEmpty()) {
                            PeerConnection connection = PeerConnection.remote(request, endpoint, nanoTime.getAsLong());
                            if (registry.enter(connection)) {
                                enforcer.accessMayHaveChanged(endpoint);
                            }
                        }
                    },
                    () -> {});
        }
    }

    private interface EndpointConsumer {
        void accept(Endpoint endpoint);
    }

    private void verify(AuthRequest request, EndpointConsumer verified, Runnable malformed) {
        if (unverifiedCount.get() >= MAX_UNVERIFIED) {
            return; // the login times out, and the client tries again
        }
        unverifiedCount.incrementAndGet();
        verifier.execute(() -> {
            unverifiedCount.decrementAndGet();
            Optional<Endpoint> endpoint = endpointOf(request);
            endpoint.ifPresentOrElse(verified::accept, malformed);
        });
    }

    private static Optional<Endpoint> endpointOf(AuthRequest request) {
        try {
            return request.endpoint();
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    private void enqueue(Login login) {
        if (waiting.get() >= MAX_WAITING || !registry.enter(login.connection())) {
            if (isLogDue(fullLogged)) {
                log.warn(
                        "{} logins to the bus are waiting, and no more are accepted: other clients must try again",
                        waiting);
            }
            return;
        }
        waiting.incrementAndGet();
        decider.execute(() -> decideOrRetry(login));
    }

    private boolean isLogDue(AtomicLong lastLogged) {
        long now = nanoTime.getAsLong();
        long last = lastLogged.get();
        return (last == 0 || now - last > LOG_INTERVAL.toNanos()) && lastLogged.compareAndSet(last, now);
    }

    private void decideOrRetry(Login login) {
        boolean retry = false;
        try {
            opened.get(HOLD_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
            retry = !tryDecide(login);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            registry.remove(login.connection().id());
        } finally {
            if (retry) {
                decider.after(UNREADABLE_RETRY_MILLIS, () -> decideOrRetry(login));
            } else {
                waiting.decrementAndGet();
            }
        }
    }

    /**
     * Decides a login, and blocks while the store does not answer.
     *
     * @return false if this login must be retried later because the records of its endpoint cannot be read
     */
    private boolean tryDecide(Login login) throws InterruptedException {
        long deadline = login.connection().enteredAtNanos() + HOLD_LIMIT.toNanos();
        while (nanoTime.getAsLong() - deadline < 0) {
            try {
                BusAccess access = enforcer.accessOf(login.connection().endpoint(), List.of(login.connection()));
                reportHolding(false, "");
                if (access instanceof BusAccess.Granted granted) {
                    grant(login, granted);
                } else {
                    deny(login, access);
                }
                return true;
            } catch (StoreUnusableException e) {
                log.debug("a login is held: {}", e.getMessage());
                return false;
            } catch (StoreException e) {
                reportHolding(true, String.valueOf(e.getMessage()));
                if (closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            }
        }
        registry.remove(login.connection().id()); // the server has closed the connection
        return true;
    }

    private void reportHolding(boolean now, String reason) {
        if (now && !holding) {
            log.warn("logins to the bus wait until the store answers: {}", reason);
        } else if (!now && holding) {
            log.info("the store answers again, and logins to the bus continue; {} were waiting", waiting);
        }
        holding = now;
    }

    private void deny(Login login, BusAccess access) {
        registry.remove(login.connection().id());
        if (access instanceof BusAccess.Denied denied) {
            refuseDelayed(login.request(), Optional.of(login.connection().endpoint()), denied.reason(), login.reply());
        }
    }

    private void grant(Login login, BusAccess.Granted access) {
        PeerConnection connection = login.connection();
        Endpoint endpoint = connection.endpoint();
        if (connectionsLike(connection) >= MAX_PER_ENDPOINT) {
            registry.remove(connection.id());
            refuseDelayed(login.request(), Optional.of(endpoint), DenialReason.TOO_MANY_CONNECTIONS, login.reply());
            return;
        }
        Set<GrantedRoom> rooms = connection.grant(access, nanoTime.getAsLong());
        login.reply().allow(BusPermissions.of(endpoint, rooms));
        int omitted = connection.namesRooms() ? 0 : access.memberships().size() - rooms.size();
        if (omitted > 0 && isLogDue(tooManyRoomsLogged)) {
            log.warn(
                    "{} cannot use {} of its rooms on the bus, those that it joined last, since one login can list only"
                            + " {}: remove it from some",
                    endpoint,
                    omitted,
                    rooms.size());
        }
        if (connection.hasChangedMeanwhile()) {
            enforcer.accessMayHaveChanged(endpoint);
        }
    }

    /**
     * Returns the number of established connections of the same endpoint to the same server. Leaves out undecided logins,
     * whose clients may have gone, and connections to an earlier server, which have ended.
     */
    private long connectionsLike(PeerConnection connection) {
        return registry.of(connection.endpoint()).stream()
                .filter(other -> other.isEstablished()
                        && other.id().serverId().equals(connection.id().serverId()))
                .count();
    }

    private void refuse(Optional<Endpoint> endpoint, DenialReason reason, AuthReply reply) {
        denials.count(DenialCounter.Door.BUS, endpoint, reason);
        reply.refuse(reason.code());
    }

    /** Refuses a login. After many failures from one address the answer is delayed. */
    private void refuseDelayed(AuthRequest request, Optional<Endpoint> endpoint, DenialReason reason, AuthReply reply) {
        long delay = delays.afterFailure(request.host());
        if (delay == 0) {
            refuse(endpoint, reason, reply);
        } else {
            verifier.after(delay, () -> {
                delays.answered();
                refuse(endpoint, reason, reply);
            });
        }
    }

    @Override
    public void close() {
        closed.countDown();
        verifier.end();
        decider.end();
    }
}
