package io.unibus.node.cli;

import io.unibus.bootstrap.PeerId;
import io.unibus.client.ClientException;
import io.unibus.node.host.ExitCode;
import io.unibus.node.host.FatalException;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Waits until the running nodes have taken over the replicas of a removed one. Until then a bucket may have only two
 * replicas: if one of them stops, the bucket has no quorum, and without one the second node cannot be removed either.
 */
final class ReplicaTakeover {
    private static final long POLL_MILLIS = 200;

    private final String removed;
    private final Supplier<byte[]> status;

    /**
     * @param removed the name of the removed node, or its id
     * @param status returns the answer of {@code GET /status}
     */
    ReplicaTakeover(String removed, Supplier<byte[]> status) {
        this.removed = removed;
        this.status = status;
    }

    /**
     * Waits for the takeover, and returns the object {@code cluster} of the status that shows it. Does not wait for
     * replicas that no running node can take.
     *
     * @throws FatalException after the limit, with what the node reported last
     */
    JsonObject await(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (true) {
            String obstacle;
            try {
                JsonObject cluster = JsonObject.parse(status.get())
                        .object("cluster")
                        .orElseThrow(() -> new MalformedException("status", "it shows no cluster"));
                if (isComplete(cluster)) {
                    return cluster;
                }
                obstacle = String.join("; ", cluster.strings("problems"));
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

    /** Returns whether the takeover is complete. A status may be older than the removal; it then lists the node. */
    private boolean isComplete(JsonObject cluster) {
        String id = PeerId.of(removed);
        return cluster.requiredBoolean("quorum")
                && !cluster.requiredBoolean("replicating")
                && cluster.objects("nodes").stream()
                        .noneMatch(
                                node -> PeerId.of(node.requiredString("name")).equals(id));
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
                        + PrintableText.of(when) + ": stop no other node until `unibus status` shows that they have");
    }
}
