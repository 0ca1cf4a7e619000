package io.unibus.client.internal.http;

import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.runtime.ElasticPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Finds a ready node without waiting for the time limits of silent ones: asks one after the other for {@code /readyz}, each
 * with a short head start (as RFC 8305 does for addresses). So a first write does not go to a frozen node either, where its
 * outcome would stay unknown.
 */
final class NodeRace {
    private static final long HEAD_START_MILLIS = 250;

    /** The time to wait for a ready node once another has answered that it is not. */
    private static final long GRACE_MILLIS = 1_000;

    private static final int SERVER_ERROR = 500;

    private record Answer(NodeHttp node, boolean isReady, Optional<UnreachableException> silence) {}

    private NodeRace() {}

    /**
     * Returns the first node that is ready, or else one that answers at all. Takes at most the time limit of a request after
     * the last node was asked.
     *
     * @throws UnreachableException when none answers
     */
    static NodeHttp winnerOf(List<NodeHttp> nodes) {
        return bestOf(nodes, false).node();
    }

    /** Returns the first node that is ready, if any is. Waits for all answers, since the ready nodes may be distant. */
    static Optional<NodeHttp> readyOf(List<NodeHttp> nodes) {
        return Optional.of(bestOf(nodes, true)).filter(Answer::isReady).map(Answer::node);
    }

    static boolean isReady(NodeHttp node) {
        return ask(node).isReady();
    }

    /** Asks all nodes at once, only for what their answers tell on the side. */
    static void askAll(List<NodeHttp> nodes, Duration limit) {
        ExecutorService threads = Executors.newCachedThreadPool(ElasticPool.named("unibus-probe"));
        try {
            nodes.forEach(node -> threads.execute(() -> ask(node)));
            threads.shutdown();
            threads.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            threads.shutdownNow();
        }
    }

    private static Answer bestOf(List<NodeHttp> nodes, boolean awaitsAll) {
        ExecutorService threads = Executors.newFixedThreadPool(nodes.size(), ElasticPool.named("unibus-probe"));
        try {
            return run(nodes, awaitsAll, threads);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnreachableException("interrupted before a node answered; nothing was sent", e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static Answer run(List<NodeHttp> nodes, boolean awaitsAll, ExecutorService threads)
            throws InterruptedException {
        BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
        List<UnreachableException> silent = new ArrayList<>();
        List<Answer> unready = new ArrayList<>();
        int asked = 0;
        while (silent.size() + unready.size() < nodes.size()) {
            if (asked < nodes.size()) {
                NodeHttp next = nodes.get(asked++);
                threads.execute(() -> report(next, answers));
            }
            boolean areAllAsked = asked == nodes.size();
            Answer answer = answers.poll(areAllAsked ? GRACE_MILLIS : HEAD_START_MILLIS, TimeUnit.MILLISECONDS);
            if (answer == null) {
                if (areAllAsked && !awaitsAll && !unready.isEmpty()) {
                    break;
                }
            } else if (answer.isReady()) {
                return answer;
            } else {
                answer.silence().ifPresentOrElse(silent::add, () -> unready.add(answer));
            }
        }
        if (unready.isEmpty()) {
            String urls = nodes.stream().map(node -> node.url().toString()).collect(Collectors.joining(", "));
            throw new UnreachableException(
                    "none of the nodes " + urls + " answers; " + silent.get(0).getMessage(), silent.get(0));
        }
        return unready.get(0);
    }

    /** Reports also after an {@link Error}, since the race waits for each node. */
    private static void report(NodeHttp node, BlockingQueue<Answer> answers) {
        Answer answer = new Answer(node, false, Optional.empty());
        try {
            answer = ask(node);
        } finally {
            answers.add(answer);
        }
    }

    private static Answer ask(NodeHttp node) {
        try {
            node.get("/readyz");
            return new Answer(node, true, Optional.empty());
        } catch (UnreachableException e) {
            return new Answer(node, false, GenerationGuard.isRefusal(e) ? Optional.empty() : Optional.of(e));
        } catch (RuntimeException e) { // if no node is better, the request meets this failure again and reports it
            boolean hidesPath = e instanceof ProblemException refusal && refusal.status() < SERVER_ERROR; // a proxy
            return new Answer(node, hidesPath, Optional.empty());
        }
    }
}
