package io.unibus.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.internal.runtime.ClientLog;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The nodes of one cluster in the order in which they are tried: those that the user gave, and those that nodes have listed. The
 * ones from an earlier run join them only when no other answers. Thread-safe.
 */
final class KnownNodes {
    private final Function<URI, NodeHttp> connector;
    private final boolean requiresTls;
    private volatile NodeMemory memory = NodeMemory.NONE;

    @GuardedBy("this")
    private final Set<URI> given = new HashSet<>();

    @GuardedBy("this")
    private List<NodeHttp> nodes;

    /** True while there are several nodes, none of which is known to answer. */
    @GuardedBy("this")
    private boolean isUndecided;

    KnownNodes(URI first, Function<URI, NodeHttp> connector) {
        this.connector = connector;
        this.requiresTls = isTls(first);
        this.nodes = List.of(connector.apply(first));
        given.add(nodes.get(0).url());
    }

    private static boolean isTls(URI url) {
        return "https".equalsIgnoreCase(url.getScheme());
    }

    /** Requests must not fall back to clear text, and a node behind a proxy with TLS reports its own URL, without TLS. */
    private boolean isSafe(URI url) {
        return !requiresTls || isTls(url);
    }

    void use(NodeMemory next) {
        memory = next;
    }

    /** Adds URLs of the user, and lets the next request begin with one of all that is ready. */
    synchronized void addGiven(List<URI> urls) {
        add(urls);
        given.addAll(urls());
        isUndecided = nodes.size() > 1;
    }

    private synchronized void add(List<URI> urls) {
        List<URI> known = urls();
        nodes = Stream.concat(
                        nodes.stream(),
                        urls.stream()
                                .filter(url -> isSafe(url) && !known.contains(url))
                                .distinct()
                                .map(connector))
                .toList();
    }

    /**
     * Takes the list of the node that has answered last, which stays in any case. Others are forgotten only if it is ready, since one
     * without a quorum or a route lists only its own side.
     */
    void learn(List<URI> others) {
        NodeHttp answering = all().get(0);
        List<URI> listed =
                Stream.concat(others.stream(), Stream.of(answering.url())).toList();
        List<URI> remembered = memory.read();
        boolean replaces = listed.containsAll(learnedAmong(urls(), remembered)) || NodeRace.isReady(answering);
        synchronized (this) {
            add(listed);
            nodes = nodes.stream()
                    .filter(node -> !replaces || isGiven(node.url()) || listed.contains(node.url()))
                    .toList();
        }
        memory.save(learnedAmong(listed, replaces ? List.of() : remembered));
    }

    private synchronized boolean isGiven(URI url) {
        return given.contains(url);
    }

    private List<URI> learnedAmong(List<URI> some, List<URI> others) {
        return Stream.concat(some.stream(), others.stream())
                .filter(url -> isSafe(url) && !isGiven(url))
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Puts a node from an earlier run first, and returns whether one serves this caller. No failure of those nodes is reported:
     * their addresses may belong to others by now, or never have been meant for this host.
     */
    boolean recall() {
        List<URI> known = urls();
        try {
            List<NodeHttp> remembered = memory.read().stream()
                    .filter(url -> isSafe(url) && !known.contains(url))
                    .map(connector)
                    .toList();
            Optional<NodeHttp> ready = remembered.isEmpty() ? Optional.empty() : NodeRace.readyOf(remembered);
            ready.ifPresent(node -> {
                node.get("/nodes");
                adopt(node);
            });
            return ready.isPresent();
        } catch (ClientException | IllegalArgumentException e) {
            ClientLog.debug("no node from an earlier run serves this client: {0}", e.getMessage());
            return false;
        }
    }

    private synchronized void adopt(NodeHttp node) {
        nodes = Stream.concat(
                        Stream.of(node),
                        nodes.stream().filter(other -> !other.url().equals(node.url())))
                .toList();
        isUndecided = false;
    }

    private synchronized List<NodeHttp> all() {
        return nodes;
    }

    List<URI> urls() {
        return all().stream().map(NodeHttp::url).toList();
    }

    /** Returns the nodes of the user that are neither the first nor in a list. */
    List<NodeHttp> givenBeyond(List<URI> listed) {
        return all().stream()
                .skip(1)
                .filter(node -> isGiven(node.url()) && !listed.contains(node.url()))
                .toList();
    }

    boolean preferReady() {
        Optional<NodeHttp> ready = NodeRace.readyOf(all());
        ready.ifPresent(this::putFirst);
        return ready.isPresent();
    }

    /** Returns the nodes for a request, after a race if none is known to answer. */
    List<NodeHttp> ordered() {
        synchronized (this) {
            if (!isUndecided) {
                return nodes;
            }
        }
        putFirst(NodeRace.winnerOf(all()));
        return all();
    }

    private synchronized void putFirst(NodeHttp node) {
        List<NodeHttp> reordered = new ArrayList<>(nodes);
        Collections.rotate(reordered, -Math.max(0, reordered.indexOf(node))); // those before it were slower, or silent
        nodes = List.copyOf(reordered);
        isUndecided = false;
    }

    synchronized void putLast(NodeHttp node) {
        List<NodeHttp> reordered = new ArrayList<>(nodes);
        if (reordered.remove(node)) { // it may have been forgotten during its request
            reordered.add(node);
        }
        nodes = List.copyOf(reordered);
    }
}
