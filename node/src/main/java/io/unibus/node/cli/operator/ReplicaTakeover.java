package io.unibus.node.cli.operator;

import io.unibus.bootstrap.PeerId;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.ClientException;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Waits until the running nodes have taken over the replicas of a removed one. Until then a bucket or history may have only two
 * replicas: if one of them stops, it has no quorum, and without one the second node cannot be removed either.
 */
final class ReplicaTakeover {
    private static final long POLL_MILLIS = 200;

    private final String removed;
    private final Supplier<byte[]> status;
    /** The names of the buckets that some status has shown as taken over. Under load, none may show all at once. */
    private final Set<String> takenOver = new HashSet<>();

    /**
     * @param removed the name of the removed node, or its id
     * @param status returns the answer of {@code GET /status}
     */
    ReplicaTakeover(String removed, Supplier<byte[]> status) {
        this.removed = removed;
        this.status = status;
    }

    /**
     * Waits for the takeover, and returns the status that shows it. Does not wait for
     * replicas that no running node can take.
     *
     * @throws FatalException after the limit, with what the node reported last
     */
    JsonObject await(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (true) {
            String obstacle;
            try {
                JsonObject answer = JsonObject.parseAnswer(status.get());
                JsonObject cluster = answer.object("cluster")
                        .orElseThrow(() -> new MalformedException("status", "it shows no cluster"));
                List<JsonObject> buckets = cluster.objects("buckets");
                buckets.stream()
                        .filter(this::isTakenOver)
                        .forEach(bucket -> takenOver.add(bucket.requiredString("name")));
                long copying = answer.object("histories")
                        .map(all -> all.requiredLong("replicating"))
                        .orElse(0L);
                if (takenOver.size() == buckets.size() && copying == 0 && !predatesRemoval(cluster)) {
                    return answer;
                }
                List<String> obstacles = new ArrayList<>(cluster.strings("problems"));
                if (copying > 0) {
                    obstacles.add("histories still to be copied: " + copying);
                }
                obstacle = String.join("; ", obstacles);
            } catch (ClientException | MalformedException e) { // as during an election
                obstacle = String.valueOf(e.getMessage());
            }
            if (System.nanoTime() - deadline >= 0) {
                throw incomplete(
                        "after " + limit.toSeconds() + " s" + (obstacle.isEmpty() ? "" : " (" + obstacle + ")"));
            }
            pause();
        }
    }

    private boolean isTakenOver(JsonObject bucket) {
        return bucket.requiredBoolean("quorum")
                && !bucket.requiredBoolean("replicating")
                && bucket.objects("replicas").stream().noneMatch(this::isRemoved);
    }

    private boolean predatesRemoval(JsonObject cluster) {
        return cluster.objects("nodes").stream().anyMatch(node -> isRemoved(node) && !node.requiredBoolean("alive"));
    }

    private boolean isRemoved(JsonObject named) {
        return PeerId.of(named.requiredString("name")).equals(PeerId.of(removed));
    }

    private void pause() {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw incomplete("yet");
        }
    }

    private FatalException incomplete(String when) {
        return new FatalException(
                ExitCode.UNAVAILABLE,
                "node " + removed + " was removed, but the others have not taken over its replicas "
                        + PrintableText.of(when)
                        + ": stop no other node until `unibus cluster safe-to-stop` allows it");
    }
}
