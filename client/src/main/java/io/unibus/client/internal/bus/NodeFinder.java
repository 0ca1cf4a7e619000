package io.unibus.client.internal.bus;

import io.nats.client.AuthenticationException;
import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.RevokedException;
import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import io.unibus.client.internal.http.ControlPlane;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.Endpoint;
import java.io.IOException;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;

/** Knows the nodes of the bus, and learns from them whether this identity is still let in. Thread-safe. */
public final class NodeFinder {
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;

    private final Endpoint self;
    private final ControlPlane control;
    private final AtomicReference<List<BusNode>> nodes = new AtomicReference<>(List.of());

    public NodeFinder(Endpoint self, ControlPlane control) {
        this.self = self;
        this.control = control;
    }

    Endpoint self() {
        return self;
    }

    /**
     * Fetches the list of nodes, and returns whether it has changed.
     *
     * @throws RevokedException when the node refuses this identity, and not only a request, as it does if a clock is wrong
     */
    public boolean fetch() {
        try {
            List<BusNode> listed = control.nodes();
            control.addNodes(listed.stream().map(BusNode::http).toList());
            return !listed.equals(nodes.getAndSet(listed));
        } catch (ProblemException e) {
            boolean isRefusal =
                    e.status() == FORBIDDEN || (e.status() == UNAUTHORIZED && !ClientFailures.isTransient(e));
            throw isRefusal ? new RevokedException(self, e) : e;
        }
    }

    /** Returns the addresses of the bus: first that of the node that answers over HTTP, last the one that was just lost. */
    List<URI> buses(String lost) {
        URI preferred = control.preferred();
        return Objects.requireNonNull(nodes.get()).stream()
                .sorted(Comparator.comparing(
                                (BusNode node) -> node.nats().toString().equals(lost))
                        .thenComparing(node -> !node.http().equals(preferred)))
                .map(BusNode::nats)
                .toList();
    }

    /** Returns what a failure to connect to the bus means, if it is final. */
    ClientException explain(IOException failure) {
        if (failure instanceof SSLException distrust) {
            Optional<UntrustedNodeException> untrusted =
                    UntrustedNodeException.of(buses("").get(0), distrust);
            if (untrusted.isPresent()) {
                return untrusted.get();
            }
        }
        return failure instanceof AuthenticationException ? new RevokedException(self, failure) : unreachable(failure);
    }

    /** Returns the failure of a client that has not reached the bus. */
    UnreachableException unreachable(IOException failure) {
        return new UnreachableException(
                "cannot connect to the bus at " + buses("") + " (" + failure.getMessage()
                        + "): check that it can be reached from here, as " + control.preferred() + " can",
                failure);
    }
}
