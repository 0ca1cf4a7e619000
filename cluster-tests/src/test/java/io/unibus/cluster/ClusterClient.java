package io.unibus.cluster;

import io.unibus.client.ClientException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ImpatientClients;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomKey;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;

/**
 * A client with one identity that can ask any node. When a node cannot answer, or says that it did nothing, the client
 * asks the next one, for a limited time. It does not repeat a write whose outcome is unknown. The history gets every
 * request with its answer. Used by one thread.
 */
public final class ClusterClient {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    /** More than twice the time limit of an operation on the store. */
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(6);

    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int UNAVAILABLE = 503;

    private final List<ControlPlaneClient> nodes;
    private final Identity identity;
    private final int offset;
    private final History history;
    private final Duration timeout;
    private int current;

    /**
     * @param first number of the node that is asked as long as it answers
     * @param timeout how long a request is repeated
     */
    public ClusterClient(List<URI> nodes, Identity identity, int first, Duration timeout, History history) {
        this(impatient(nodes, Optional.empty(), identity), identity, first, timeout, history, 1);
    }

    /** Makes a client of all nodes of a cluster, with or without TLS. */
    ClusterClient(Cluster cluster, Identity identity, int first, Duration timeout, History history) {
        this(impatient(cluster.urls(), cluster.node(1).trust(), identity), identity, first, timeout, history, 1);
    }

    private ClusterClient(
            List<ControlPlaneClient> nodes,
            Identity identity,
            int first,
            Duration timeout,
            History history,
            int offset) {
        this.offset = offset;
        this.identity = identity;
        this.nodes = nodes;
        this.history = history;
        this.timeout = timeout;
        this.current = (first - 1) % nodes.size();
    }

    /** Returns a client that asks only this node, and repeats nothing. */
    public static ClusterClient ofOne(ClusterNode node, Identity identity, History history) {
        List<ControlPlaneClient> one = impatient(List.of(node.url()), node.trust(), identity);
        return new ClusterClient(one, identity, 1, Duration.ZERO, history, node.number());
    }

    /** Returns a client like {@link #ofOne} that waits for each answer, for a cluster without faults. */
    public static ClusterClient patientWithOne(ClusterNode node, Identity identity, History history) {
        return new ClusterClient(
                List.of(node.patientClient(identity)), identity, 1, Duration.ZERO, history, node.number());
    }

    private static List<ControlPlaneClient> impatient(List<URI> nodes, Optional<SSLContext> trust, Identity identity) {
        return nodes.stream()
                .map(url -> ImpatientClients.of(url, identity, trust, CONNECT_LIMIT, REQUEST_LIMIT))
                .toList();
    }

    Endpoint caller() {
        return identity.endpoint();
    }

    /** Returns the identity of this client, which also signs the links of the rooms that it changes. */
    Identity identity() {
        return identity;
    }

    /**
     * Asks one node after another until one answers or the timeout is over.
     *
     * @throws ProblemException when the last node refused it
     * @throws UnreachableException when no node could be reached, and nothing was written
     * @throws OutcomeUnknownException when it may or may not have happened
     */
    public <T> T ask(String name, Object about, Function<ControlPlaneClient, T> request) {
        long begin = System.nanoTime();
        boolean failed = false;
        while (true) {
            try {
                T result = askOnce(name, about, request);
                if (failed) {
                    history.addCure(caller(), begin, System.nanoTime());
                }
                return result;
            } catch (UnreachableException e) {
                if (isOver(begin)) {
                    throw e;
                }
            } catch (ProblemException e) {
                if (e.status() != UNAVAILABLE || isOver(begin)) {
                    throw e;
                }
            } catch (OutcomeUnknownException e) {
                moveOn();
                throw e;
            }
            failed = true;
            moveOn();
            Await.pause(PAUSE);
        }
    }

    /** Asks the current node once. */
    public <T> T askOnce(String name, Object about, Function<ControlPlaneClient, T> request) {
        return askOnce(current + offset, name, about, request);
    }

    /** Asks the node with this number once. */
    <T> T askOnce(int node, String name, Object about, Function<ControlPlaneClient, T> request) {
        long begin = System.nanoTime();
        try {
            T result = request.apply(nodes.get(node - offset));
            record(node, name, about, begin, epochOf(result), Operation.OK);
            return result;
        } catch (ClientException e) {
            record(node, name, about, begin, 0, answerOf(e));
            if (answerOf(e).equals(Operation.OTHER_TIME)) { // the judge checks that the node's clock was wrong
                throw new ProblemException(UNAVAILABLE, "signature-outdated", e.toString());
            }
            throw e;
        }
    }

    private void record(int node, String name, Object about, long begin, long epoch, String answer) {
        history.add(new Operation(name, caller(), node, about.toString(), begin, System.nanoTime(), epoch, answer));
    }

    private static long epochOf(Object result) {
        if (result instanceof Room room) {
            return room.epoch().number();
        }
        return result instanceof RoomKey key ? key.epoch().number() : 0;
    }

    private static String answerOf(ClientException e) {
        if (e instanceof ProblemException problem) {
            return problem.status() + " " + problem.code();
        }
        if (e instanceof OutcomeUnknownException) {
            return e.getCause() instanceof ProblemException problem
                    ? Operation.UNANSWERED + " " + problem.status() + " " + problem.code()
                    : Operation.UNANSWERED;
        }
        return e instanceof UnreachableException ? Operation.UNREACHABLE : e.toString();
    }

    private boolean isOver(long begin) {
        return System.nanoTime() - begin > timeout.toNanos();
    }

    private void moveOn() {
        current = (current + 1) % nodes.size();
    }
}
