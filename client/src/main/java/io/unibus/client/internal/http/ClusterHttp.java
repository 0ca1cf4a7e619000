package io.unibus.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import io.unibus.client.internal.runtime.CheckedClock;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Sends requests to any node of a cluster. Stays with one node as long as it answers. Tries the next one when a node
 * cannot be reached, is not trusted, cannot decide now or has another time, since it has then changed nothing; does not repeat a
 * write of unknown outcome, but sends the next request elsewhere. A proxy that has lost its node counts as that node. Thread-safe.
 */
public final class ClusterHttp {
    private static final int UNAVAILABLE = 503;

    private final Function<URI, NodeHttp> connector;
    private final boolean requiresTls;
    private final CheckedClock clock;
    /** The nodes in the order in which they are tried. */
    @GuardedBy("this")
    private List<NodeHttp> nodes;

    /** True while there are several nodes, none of which is known to answer. */
    @GuardedBy("this")
    private boolean isUndecided;

    private volatile boolean outlastsStrangers;
    private volatile boolean wasAnswered;
    private final AtomicBoolean hasWarnedOfStranger = new AtomicBoolean();

    public ClusterHttp(URI first, Function<URI, NodeHttp> connector) {
        this(first, connector, CheckedClock.ofSystem());
    }

    public ClusterHttp(URI first, Function<URI, NodeHttp> connector, CheckedClock clock) {
        this.clock = clock;
        this.connector = connector.andThen(node -> node.using(clock));
        this.nodes = List.of(this.connector.apply(first));
        this.requiresTls = isTls(first);
    }

    public CheckedClock clock() {
        return clock;
    }

    /**
     * Lets an untrusted server count as an unreachable node once a trusted one has answered. The caller then has the right
     * authority, and the stranger may be a captive portal, which goes away.
     */
    public void outlastStrangers() {
        outlastsStrangers = true;
    }

    private static boolean isTls(URI url) {
        return "https".equalsIgnoreCase(url.getScheme());
    }

    /**
     * Adds nodes after those that are known. Leaves out URLs without TLS if the first one has it: requests must not fall
     * back to clear text, and a node behind a proxy with TLS reports the URL that it has itself, without TLS.
     */
    public synchronized void addNodes(List<URI> urls) {
        List<NodeHttp> known = new ArrayList<>(nodes);
        for (URI url : urls) {
            if (requiresTls && !isTls(url)) {
                continue;
            }
            if (known.stream().noneMatch(node -> node.url().equals(url))) {
                known.add(connector.apply(url));
            }
        }
        nodes = List.copyOf(known);
    }

    /** Adds nodes like {@link #addNodes}, and lets the next request begin with one of all that is ready. */
    public synchronized void addAlternatives(List<URI> urls) {
        addNodes(urls);
        isUndecided = nodes.size() > 1;
    }

    /** Returns the node that is tried first. */
    public synchronized URI preferred() {
        return nodes.get(0).url();
    }

    /** Returns the URLs of the nodes in the order in which they are tried. */
    public synchronized List<URI> urls() {
        return nodes.stream().map(NodeHttp::url).toList();
    }

    /**
     * Asks the nodes whether they are ready, and returns whether one is. That one is tried first from now on.
     *
     * @throws UnreachableException when none answers
     */
    public boolean preferReady() {
        List<NodeHttp> known;
        synchronized (this) {
            known = nodes;
        }
        Optional<NodeHttp> ready = NodeRace.readyOf(known);
        ready.ifPresent(this::putFirst);
        return ready.isPresent();
    }

    private List<NodeHttp> orderedNodes() {
        List<NodeHttp> known;
        synchronized (this) {
            if (!isUndecided) {
                return nodes;
            }
            known = nodes;
        }
        return putFirst(NodeRace.winnerOf(known));
    }

    private synchronized List<NodeHttp> putFirst(NodeHttp node) {
        List<NodeHttp> reordered = new ArrayList<>(nodes);
        Collections.rotate(reordered, -reordered.indexOf(node)); // those before it were slower, or silent
        nodes = List.copyOf(reordered);
        isUndecided = false;
        return nodes;
    }

    private synchronized void putLast(NodeHttp node) {
        List<NodeHttp> reordered = new ArrayList<>(nodes);
        reordered.remove(node);
        reordered.add(node);
        nodes = List.copyOf(reordered);
    }

    public byte[] get(String path) {
        return tryNodes(node -> node.get(path));
    }

    public byte[] post(String path, byte[] json) {
        return tryNodes(node -> node.post(path, json));
    }

    public byte[] post(String path) {
        return tryNodes(node -> node.post(path));
    }

    /** Sends a write that may be carried out twice, so that the next node is also tried when its outcome is unknown. */
    byte[] sendRepeatable(String method, String path, String mediaType, byte[] body) {
        return tryNodes(node -> node.repeatable(method, path, body, mediaType).body());
    }

    public void delete(String path, byte[] json) {
        tryNodes(node -> {
            node.delete(path, json);
            return json;
        });
    }

    public byte[] request(String method, String path, byte[] body) {
        return tryNodes(node -> node.request(method, path, body));
    }

    /** Reads a resource that is not JSON, with the headers of the answer. */
    public NodeAnswer fetch(String path, String mediaType) {
        return tryNodes(node -> node.fetch(path, mediaType));
    }

    private <T> T tryNodes(Function<NodeHttp, T> request) {
        Optional<ClientException> failure = Optional.empty();
        Optional<ClientException> wrongClock = Optional.empty();
        Optional<UntrustedNodeException> distrust = Optional.empty();
        String answered = ""; // says more than the silence of the others, as when the quorum is lost
        for (NodeHttp node : orderedNodes()) {
            try {
                T answer = request.apply(node);
                if (!clock.isSettled()) { // the next node may have the right time
                    putLast(node);
                }
                wasAnswered = true;
                hasWarnedOfStranger.set(false);
                return answer;
            } catch (UnreachableException e) {
                failure = Optional.of(answered.isEmpty() ? e : new UnreachableException(answered + e.getMessage(), e));
                putLast(node);
            } catch (UntrustedNodeException e) { // another server may have got the address of a lost node
                ClientLog.debug("passed over a node: {0}", e.finding());
                distrust = distrust.or(() -> Optional.of(e));
                putLast(node);
            } catch (OutcomeUnknownException e) {
                putLast(node);
                throw e;
            } catch (ProblemException e) {
                if (e.hasCode("signature-outdated")) {
                    wrongClock = Optional.of(e);
                    putLast(node);
                    continue;
                }
                if (e.status() != UNAVAILABLE && !NodeHttp.isOfProxy(e)) {
                    throw e;
                }
                answered = node.url() + " answers: " + e.getMessage() + "; and ";
                // A migration is final only if no other node may answer later.
                failure = ClientFailures.isMigration(e) && failure.isPresent() ? failure : Optional.of(e);
                putLast(node);
            }
        }
        if (distrust.isPresent() && !(outlastsStrangers && wasAnswered)) { // the caller probably lacks the authority
            throw distrust.get();
        }
        if (distrust.isPresent() && answered.isEmpty() && wrongClock.isEmpty()) {
            throw unreachableBehind(distrust.get(), failure);
        }
        // If no node has accepted the time, the wrong clock is probably that of this host.
        throw answered.isEmpty() && wrongClock.isPresent() ? wrongClock.get() : failure.orElseThrow();
    }

    /** Returns the failure, and warns once in each outage, since work in the background waits without a word. */
    private UnreachableException unreachableBehind(UntrustedNodeException stranger, Optional<ClientException> other) {
        String message =
                other.map(ClientException::getMessage).orElse("no trusted node answers") + "; and " + stranger.finding()
                        + ": check the network, or restart this program with the node's new CA certificate if that has changed";
        if (!hasWarnedOfStranger.getAndSet(true)) {
            ClientLog.warn("{0}", message);
        }
        return new UnreachableException(message, stranger);
    }
}
