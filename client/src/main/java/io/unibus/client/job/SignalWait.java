package io.unibus.client.job;

import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** The name, the senders and the time-out of a signal that a job waits for. Immutable: each option returns a new wait. */
public final class SignalWait {
    private final String name;
    private final Set<Endpoint> allowed;
    private final Optional<Duration> timeout;

    private SignalWait(String name, Set<Endpoint> allowed, Optional<Duration> timeout) {
        this.name = name;
        this.allowed = allowed;
        this.timeout = timeout;
    }

    /** Returns an endless wait that accepts the managers of the service and the root job's submitter. A name has at most 200 bytes. */
    public static SignalWait named(String name) {
        return new SignalWait(QueueLimits.requireSignal(name), Set.of(), Optional.empty());
    }

    /** Accepts only these members, of which there must be at least one. */
    public SignalWait allow(Collection<Endpoint> senders) {
        if (senders.isEmpty()) {
            throw new MalformedException("allow", "nobody could send the signal: name at least one member");
        }
        return new SignalWait(name, Set.copyOf(senders), timeout);
    }

    /** Gives up after this time. It counts from the first run of the handler that reaches the wait. */
    public SignalWait timeout(Duration limit) {
        return new SignalWait(name, allowed, Optional.of(QueueLimits.requireDelay(limit)));
    }

    public String name() {
        return name;
    }

    /** Returns the members that were allowed; none if the default applies. */
    public Set<Endpoint> allowed() {
        return allowed;
    }

    public Optional<Duration> timeout() {
        return timeout;
    }
}
