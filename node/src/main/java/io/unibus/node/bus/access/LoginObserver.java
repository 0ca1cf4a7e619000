package io.unibus.node.bus.access;

import io.unibus.node.bus.login.AuthRequest;
import io.unibus.node.bus.system.ConnectionId;
import io.unibus.node.control.BusAccess;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.control.DenialReason;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.thread.DaemonWorker;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the logins that bus-auth {@code enforce} would refuse, with {@code soft}, and passes connections with a valid
 * signature to {@link SubscriptionObserver}. Uses a thread of its own, so that no login waits for the store. Logins are
 * not counted while the store cannot be read, or when too many are waiting. Closed by whoever created it.
 */
public final class LoginObserver implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LoginObserver.class);

    private static final int MAX_WAITING = 5_000;

    private final DenialCounter denials;
    private final SubscriptionObserver subscriptions;
    private final CompletableFuture<ControlPlane> opened = new CompletableFuture<>();
    private final DaemonWorker worker = new DaemonWorker("bus-login-observer");

    /** @param subscriptions closed by this object */
    public LoginObserver(DenialCounter denials, SubscriptionObserver subscriptions) {
        this.denials = denials;
        this.subscriptions = subscriptions;
    }

    /**
     * Begins to check logins. Earlier ones are kept until now, since many clients reconnect before the store is open.
     */
    public void open(ControlPlane control) {
        opened.complete(control);
        subscriptions.open(control);
    }

    /** Checks a login, in the background. */
    public void observe(AuthRequest request) {
        if (worker.getQueue().size() < MAX_WAITING) {
            worker.execute(() -> check(request));
        }
    }

    private void check(AuthRequest request) {
        try {
            ControlPlane control = opened.get();
            Optional<Endpoint> endpoint = request.endpoint();
            Optional<DenialReason> denial = endpoint.isEmpty()
                    ? Optional.of(DenialReason.SIGNATURE_MISSING)
                    : request.findSignatureDenial(endpoint.get())
                            .or(() -> denialOfProven(control, request.connection(), endpoint.get()));
            denial.ifPresent(reason -> denials.count(DenialCounter.Door.BUS, endpoint, reason));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (MalformedException e) {
            denials.count(DenialCounter.Door.BUS, Optional.empty(), DenialReason.SIGNATURE_MALFORMED);
        } catch (StoreException e) {
            log.debug("a login could not be checked: {}", e.getMessage());
        } catch (ExecutionException | RuntimeException e) {
            log.warn("a login could not be checked, and is not counted", e);
        }
    }

    private Optional<DenialReason> denialOfProven(ControlPlane control, ConnectionId connection, Endpoint endpoint) {
        subscriptions.follow(connection, endpoint);
        return control.busAccess(endpoint, Set.of(), Set.of()) instanceof BusAccess.Denied denied
                ? Optional.of(denied.reason())
                : Optional.empty();
    }

    @Override
    public void close() {
        worker.end();
        subscriptions.close();
    }
}
