package io.unibus.node.restart;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.node.bus.BusChild;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.restart.StopPolicy.Decision;
import io.unibus.protocol.JsonWriter;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import javax.inject.Inject;
import javax.inject.Singleton;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restarts this node's server when the {@link StopPolicy} says so, and remembers why. Thread-safe; it works in its callers' threads. */
@Singleton
public final class StopKeeper {
    private static final Logger log = LoggerFactory.getLogger(StopKeeper.class);
    private static final int KEPT_ACTIONS = 10;

    private final BusChild child;
    private final InstantSource clock;
    private final LongSupplier millis;
    private final List<Action> actions = new CopyOnWriteArrayList<>();
    private final AtomicLong writeRestarts = new AtomicLong();

    @GuardedBy("this")
    private final StopPolicy policy = new StopPolicy();

    @GuardedBy("this")
    private Optional<String> server = Optional.empty();

    @GuardedBy("this")
    private long findings;

    /** One restart of the server. */
    public record Action(Instant at, StopCause cause) {
        public void writeFields(JsonWriter json) {
            json.field("at", at);
            json.field("reason", cause.reason);
        }
    }

    @Inject
    public StopKeeper(NodeBus bus, InstantSource clock, LongSupplier nanoTime) {
        long origin = nanoTime.getAsLong();
        this.child = bus.child();
        this.clock = clock;
        this.millis = () -> TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - origin);
    }

    /** Begins an observation. Its reports count only for the server that is ready now, and so never for one that loads its store. */
    public Observation observe() {
        return new Observation(child.serverId());
    }

    /** The reports of one detector about one server. */
    public final class Observation {
        private final Optional<String> observed;

        private Observation(Optional<String> observed) {
            this.observed = observed;
        }

        public void report(StopCause cause, boolean isPresent) {
            report(cause, isPresent, () -> {});
        }

        /** @param prepare runs just before a restart */
        public void report(StopCause cause, boolean isPresent, Runnable prepare) {
            if (isPresent) {
                act(cause, claim(cause, false), prepare);
            } else {
                withdraw(cause);
            }
        }

        /** Reports the cause of a repair; see {@link StopPolicy#report}. */
        public Decision claim(StopCause cause, boolean keepsQuorum) {
            return decide(observed, rules -> rules.report(millis.getAsLong(), cause, keepsQuorum));
        }

        /** Ends a claim; see {@link StopPolicy#confirm}. */
        public Decision confirm(StopCause cause, boolean keepsQuorum, boolean isOtherRepairing, Runnable prepare) {
            Decision decision =
                    decide(observed, rules -> rules.confirm(millis.getAsLong(), cause, keepsQuorum, isOtherRepairing));
            act(cause, decision, prepare);
            return decision;
        }
    }

    private synchronized Decision decide(Optional<String> observed, Function<StopPolicy, Decision> question) {
        return observed.isPresent() && observed.equals(child.serverId())
                ? question.apply(policy())
                : Decision.TOO_EARLY;
    }

    private synchronized void withdraw(StopCause cause) {
        policy().withdraw(cause);
    }

    @GuardedBy("this")
    private StopPolicy policy() {
        Optional<String> ready = child.serverId();
        if (ready.isPresent() && !ready.equals(server)) {
            server = ready;
            policy.serverStarted();
        }
        long found = child.storeGuard().findings();
        if (found != findings) {
            findings = found;
            policy.damageFound();
        }
        return policy;
    }

    private void act(StopCause cause, Decision decision, Runnable prepare) {
        if (decision != Decision.RESTART) {
            return;
        }
        actions.add(new Action(clock.instant().truncatedTo(ChronoUnit.MILLIS), cause));
        if (actions.size() > KEPT_ACTIONS) {
            actions.remove(0);
        }
        writeRestarts.addAndGet(cause == StopCause.FAILED_WRITES ? 1 : 0);
        log.warn("this node restarts its nats-server: {}", cause.reason);
        try {
            prepare.run();
        } finally {
            child.restart(cause.reason);
        }
    }

    public synchronized boolean isLeaving() {
        return policy().isLeaving();
    }

    public synchronized boolean grantLease() {
        return policy().grantLease(millis.getAsLong());
    }

    /** Returns the last restarts, the oldest first. */
    public List<Action> actions() {
        return List.copyOf(actions);
    }

    /** Returns how often the server was restarted because it could not write. */
    public long writeRestarts() {
        return writeRestarts.get();
    }
}
