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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/** Knows the nodes of the bus, and learns from them whether this identity is still let in. Thread-safe. */
public final class NodeFinder {
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;

    private final Endpoint self;
    private final ControlPlane control;

    /** The URLs of nodes that the user gave. */
    private final List<URI> given;

    private final AtomicReference<Listing> listing = new AtomicReference<>(new Listing(List.of(), 0));
    private volatile boolean awaitsImport;

    /** @param generation the newest that was known before the nodes were listed */
    private record Listing(List<BusNode> nodes, long generation) {}

    public NodeFinder(Endpoint self, ControlPlane control) {
        this.self = self;
        this.control = control;
        this.given = control.urls();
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
            long before = control.generation();
            List<BusNode> listed = control.nodes();
            if (control.generation() != before) { // another answer may have told it, while an old host gave this one
                before = control.generation();
                listed = control.nodes();
            }
            awaitsImport = false;
            // A single one has just answered, and from here its own URL may be another's.
            control.learn(listed.size() > 1 ? listed.stream().map(BusNode::http).toList() : List.of());
            return !listed.equals(keep(listed, before));
        } catch (UnreachableException e) {
            if (e.getCause() instanceof ProblemException refusal && refusal.hasCode("user-unknown")) {
                awaitsImport = true;
            }
            throw e;
        } catch (ProblemException e) {
            boolean isRefusal =
                    e.status() == FORBIDDEN || (e.status() == UNAUTHORIZED && !ClientFailures.isTransient(e));
            throw isRefusal ? new RevokedException(self, e) : e;
        }
    }

    /** Returns the earlier list. */
    private List<BusNode> keep(List<BusNode> listed, long knownGeneration) {
        return Objects.requireNonNull(listing.getAndSet(new Listing(listed, knownGeneration)))
                .nodes();
    }

    private Listing listing() {
        return Objects.requireNonNull(listing.get());
    }

    /** Asks the nodes of the user that are not listed for their generation, in case an old host has answered. */
    public void lookForRestored() {
        control.askUnlisted(listing().nodes().stream().map(BusNode::http).toList());
    }

    /** Returns the newest generation that is known. A list or a link from before it may lead to an old host. */
    long generation() {
        return control.generation();
    }

    /** Returns the generation to which {@link #servers} belong at least. */
    long listedGeneration() {
        return listing().generation();
    }

    void onNewGeneration(Runnable listener) {
        control.onNewGeneration(listener);
    }

    /** Returns whether the nodes have a new, empty store. A bus that admits this identity meanwhile is that of the old cluster. */
    boolean awaitsImport() {
        return awaitsImport;
    }

    /**
     * Looks for a node that is ready, and returns whether there is one. {@link #servers} then begins with it. Fails like
     * {@link #fetch}.
     */
    boolean findReady() {
        if (!control.preferReady()) {
            return false;
        }
        // A node without a majority lists only its own side. The fetch also shows a proxy that only pretends to be
        // ready.
        fetch();
        return true;
    }

    /**
     * Returns the addresses of the bus by both transports: first those of the node that answers over HTTP, last those of the
     * node that was just lost.
     */
    BusServers servers(String lost) {
        List<BusNode> listed = listing().nodes();
        URI preferred = control.urls().get(0);
        Stream<URI> ports = listed.stream()
                .sorted(Comparator.comparing((BusNode node) -> isAt(node, lost))
                        .thenComparing(node -> !node.http().equals(preferred)))
                .flatMap(NodeFinder::portsOf);
        boolean requiresTls = isTls(given.get(0));
        Stream<URI> webSockets = Stream.concat(
                        control.urls().stream(), listed.stream().map(BusNode::http))
                .filter(url -> isTls(url) || !requiresTls)
                .map(NodeFinder::webSocketOf)
                .sorted(Comparator.comparing(address -> address.toString().equals(lost)));
        return new BusServers(
                Stream.concat(ports, webSockets).distinct().toList(),
                given.stream().map(NodeFinder::webSocketOf).collect(Collectors.toSet()),
                listed,
                generation() > 0);
    }

    private static Stream<URI> portsOf(BusNode node) {
        return Stream.concat(Stream.of(node.nats()), node.otherNats().stream());
    }

    private static boolean isAt(BusNode node, String address) {
        return portsOf(node).map(URI::toString).anyMatch(address::equals);
    }

    private static boolean isTls(URI url) {
        return "https".equalsIgnoreCase(url.getScheme());
    }

    private static URI webSocketOf(URI url) {
        return URI.create((isTls(url) ? "wss://" : "ws://") + url.getRawAuthority() + url.getRawPath() + "/bus");
    }

    /** Returns what a failure to connect to the bus means, if it is final. */
    ClientException explain(IOException failure) {
        if (failure instanceof BusUnreachedException unreached) {
            Optional<UntrustedNodeException> untrusted = unreached
                    .distrusted()
                    .flatMap(address -> UntrustedNodeException.of(
                            address, new SSLHandshakeException("tried " + failure.getMessage())));
            if (untrusted.isPresent()) {
                return untrusted.get();
            }
        }
        return failure instanceof AuthenticationException ? new RevokedException(self, failure) : unreachable(failure);
    }

    /** Returns the failure of a client that has not reached the bus. */
    UnreachableException unreachable(IOException failure) {
        String tried = failure instanceof BusUnreachedException
                ? failure.getMessage()
                : servers("").addresses() + " (" + failure.getMessage() + ")";
        return new UnreachableException(
                "cannot connect to the bus at " + tried + ", although "
                        + control.urls().get(0) + " has answered: let"
                        + " WebSockets pass to /bus there, or open the bus's port and name it to the node with"
                        + " --nats-names",
                failure);
    }
}
