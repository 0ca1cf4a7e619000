package io.unibus.client.internal.http;

import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import io.unibus.client.internal.runtime.CheckedClock;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.BusNodes;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Sends requests to any node of a cluster. Stays with one node as long as it answers. Tries the next one when a node
 * cannot be reached, is not trusted, has older data than a restored one, cannot decide now or has another time, since it has then changed nothing; does not repeat a
 * write of unknown outcome, but sends the next request elsewhere. A proxy that has lost its node counts as that node. Thread-safe.
 */
public final class ClusterHttp {
    private static final int UNAVAILABLE = 503;

    /** Lets a distant host complete a handshake and answer. A silent host that stays in a profile delays each start by this. */
    private static final Duration LOOK_FOR_RESTORED = Duration.ofSeconds(2);

    private final CheckedClock clock;
    private final GenerationGuard generations;
    private final KnownNodes nodes;
    private final ImportWait importWait = new ImportWait(System::nanoTime);

    private volatile boolean isPersistent;
    private volatile boolean wasAnswered;
    private volatile boolean mustLookForRestored;
    private final AtomicBoolean hasWarnedOfStranger = new AtomicBoolean();
    private final AtomicBoolean hasWarnedOfOldHost = new AtomicBoolean();

    public ClusterHttp(URI first, Function<URI, NodeHttp> connector) {
        this(first, connector, CheckedClock.ofSystem());
    }

    public ClusterHttp(URI first, Function<URI, NodeHttp> connector, CheckedClock clock) {
        this.clock = clock;
        this.generations = new GenerationGuard(clock);
        this.nodes = new KnownNodes(first, connector.andThen(node -> node.using(clock, generations)));
    }

    public CheckedClock clock() {
        return clock;
    }

    /**
     * Makes two failures transient once a trusted node has served the caller. An untrusted server may be a captive portal, which
     * goes away. A node that does not know the caller may wait for an import.
     */
    public void persistOnceServed() {
        isPersistent = true;
    }

    /** Adds URLs of the user, and lets the next request begin with one of all that is ready. */
    public void addAlternatives(List<URI> urls) {
        nodes.addGiven(urls);
        mustLookForRestored = urls().size() > 1;
    }

    /** Sets where learned nodes are kept. Those from an earlier run are asked when no other node answers. */
    public void remember(NodeMemory memory) {
        nodes.use(memory);
        generations.use(memory);
    }

    /**
     * Returns the nodes that a node lists, and notes them as those of its generation.
     *
     * @throws MalformedException when the answer is no such list
     */
    public List<BusNode> listNodes() {
        return sendAtOnce(this::listedBy);
    }

    private List<BusNode> listedBy(NodeHttp node) {
        NodeAnswer answer = node.fetch("/nodes", "application/json");
        List<BusNode> listed =
                BusNodes.fromJson(JsonObject.parseAnswer(answer.body())).nodes();
        answer.generation().ifPresent(told -> generations.note(told, Set.copyOf(urlsOf(listed))));
        return listed;
    }

    private static List<URI> urlsOf(List<BusNode> listed) {
        return listed.stream().map(BusNode::http).toList();
    }

    /** Returns the number of the newest generation that a node has told; 0 if none has told of a restore. */
    public long generation() {
        return generations.newest();
    }

    /** Sets the one listener that is called when {@link #generation} has changed. It must not block. */
    public void onNewGeneration(Runnable listener) {
        generations.onNewer(listener);
    }

    /** Asks those nodes of the user for their generation that the answering node does not list: it may be an old host. */
    public void askUnlisted(List<URI> listed) {
        NodeRace.askAll(nodes.givenBeyond(listed), LOOK_FOR_RESTORED);
        mustLookForRestored = false;
    }

    /** Costs one request, once, if the user has given other nodes and this one lists them all. */
    private void lookForRestoredBeside(NodeHttp node) {
        if (!mustLookForRestored) {
            return;
        }
        List<URI> listed = List.of();
        try {
            listed = urlsOf(listedBy(node));
        } catch (ProblemException | MalformedException e) { // as of an old host that does not know the caller
            ClientLog.debug("{0} lists no nodes: {1}", node.url(), e.getMessage());
        }
        askUnlisted(listed);
    }

    /** Takes the nodes that the last answer has listed. Leaves out URLs without TLS if the first URL has it. */
    public void learn(List<URI> urls) {
        nodes.learn(urls);
    }

    /** Returns the node that is tried first. */
    public URI preferred() {
        return urls().get(0);
    }

    /** Returns the URLs of the nodes in the order in which they are tried. */
    public List<URI> urls() {
        return nodes.urls();
    }

    /**
     * Asks the nodes whether they are ready, and returns whether one is. That one is tried first from now on.
     *
     * @throws UnreachableException when none answers
     */
    public boolean preferReady() {
        return nodes.preferReady();
    }

    public byte[] get(String path) {
        return send(node -> node.get(path));
    }

    public byte[] post(String path, byte[] json) {
        return send(node -> node.post(path, json));
    }

    public byte[] post(String path) {
        return send(node -> node.post(path));
    }

    /** Sends a write that may be carried out twice, so that the next node is also tried when its outcome is unknown. */
    byte[] sendRepeatable(String method, String path, String mediaType, byte[] body) {
        return send(node -> node.repeatable(method, path, body, mediaType).body());
    }

    public void delete(String path, byte[] json) {
        send(node -> {
            node.delete(path, json);
            return json;
        });
    }

    /** Sends any request. A read does not wait for other hosts, since the reports on a troubled node come this way. */
    public byte[] request(String method, String path, byte[] body) {
        Function<NodeHttp, byte[]> request = node -> node.request(method, path, body);
        return method.equals("GET") ? sendAtOnce(request) : send(request);
    }

    /** Reads a resource that is not JSON, with the headers of the answer. */
    public NodeAnswer fetch(String path, String mediaType) {
        return send(node -> node.fetch(path, mediaType));
    }

    /** Looks for restored nodes also before a read, because a caller builds its writes on what it has read. */
    private <T> T send(Function<NodeHttp, T> request) {
        return sendAtOnce(node -> {
            lookForRestoredBeside(node);
            return request.apply(node);
        });
    }

    private <T> T sendAtOnce(Function<NodeHttp, T> request) {
        try {
            T answer = tryAlsoRemembered(request);
            importWait.end();
            return answer;
        } catch (ProblemException e) {
            throw e.hasCode("user-unknown") && isPersistent && wasAnswered ? importWait.failureFor(e) : e;
        }
    }

    private <T> T tryAlsoRemembered(Function<NodeHttp, T> request) {
        try {
            return tryNodes(request);
        } catch (UnreachableException | UntrustedNodeException | ProblemException e) {
            if ((e instanceof ProblemException problem && !isUndecided(problem)) || !nodes.recall()) {
                throw e;
            }
            return tryNodes(request);
        }
    }

    private static boolean isUndecided(ProblemException problem) {
        return problem.status() == UNAVAILABLE || NodeHttp.isOfProxy(problem);
    }

    private <T> T tryNodes(Function<NodeHttp, T> request) {
        Optional<ClientException> failure = Optional.empty();
        Optional<ClientException> wrongClock = Optional.empty();
        Optional<UntrustedNodeException> distrust = Optional.empty();
        Optional<UnreachableException> oldHost = Optional.empty();
        String answered = ""; // says more than the silence of the others, as when the quorum is lost
        for (NodeHttp node : nodes.ordered()) {
            try {
                T answer = request.apply(node);
                if (!clock.isSettled()) { // the next node may have the right time
                    nodes.putLast(node);
                }
                wasAnswered = true;
                hasWarnedOfStranger.set(false);
                hasWarnedOfOldHost.set(false);
                return answer;
            } catch (UnreachableException e) {
                if (GenerationGuard.isRefusal(e)) {
                    oldHost = Optional.of(e);
                } else {
                    failure = Optional.of(
                            answered.isEmpty() ? e : new UnreachableException(answered + e.getMessage(), e));
                }
                nodes.putLast(node);
            } catch (UntrustedNodeException e) { // another server may have got the address of a lost node
                ClientLog.debug("passed over a node: {0}", e.finding());
                distrust = distrust.or(() -> Optional.of(e));
                nodes.putLast(node);
            } catch (OutcomeUnknownException e) {
                nodes.putLast(node);
                throw e;
            } catch (ProblemException e) {
                if (e.hasCode("signature-outdated")) {
                    wrongClock = Optional.of(e);
                    nodes.putLast(node);
                    continue;
                }
                if (!isUndecided(e)) {
                    throw e;
                }
                answered = node.url() + " answers: " + e.getMessage() + "; and ";
                // A migration is final only if no other node may answer later.
                failure = ClientFailures.isMigration(e) && failure.isPresent() ? failure : Optional.of(e);
                nodes.putLast(node);
            }
        }
        if (oldHost.isPresent() && answered.isEmpty() && wrongClock.isEmpty()) {
            throw onlyOldHosts(oldHost.get(), failure);
        }
        if (distrust.isPresent() && !(isPersistent && wasAnswered)) { // the caller probably lacks the authority
            throw distrust.get();
        }
        if (distrust.isPresent() && answered.isEmpty() && wrongClock.isEmpty()) {
            throw unreachableBehind(distrust.get(), failure);
        }
        // If no node has accepted the time, the wrong clock is probably that of this host.
        throw answered.isEmpty() && wrongClock.isPresent() ? wrongClock.get() : failure.orElseThrow();
    }

    /** Returns the failure. A client that has been served warns once in each outage, as of a stranger. */
    private UnreachableException onlyOldHosts(UnreachableException refusal, Optional<ClientException> other) {
        String message = other.map(failure -> failure.getMessage() + "; and ").orElse("") + refusal.getMessage();
        if (isPersistent && wasAnswered && !hasWarnedOfOldHost.getAndSet(true)) {
            ClientLog.warn("{0}", message);
        }
        return new UnreachableException(message, refusal);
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
