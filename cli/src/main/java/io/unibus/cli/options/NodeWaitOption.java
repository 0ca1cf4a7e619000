package io.unibus.cli.options;

import io.unibus.client.ClientException;
import io.unibus.client.internal.http.NodeWait;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that lets a command start before its node. */
final class NodeWaitOption {
    @Option(
            names = "--wait-for-node",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToTimeout.class,
            description = "Keep trying for this long if no node of the profile or of --url answers at the start.")
    private @Nullable Duration limit;

    /** Waits until a node answers a request, and returns the peer with the rest of the time for its connection to the bus. */
    Peer await(Peer peer) {
        if (limit == null) {
            return peer;
        }
        NodeWait wait = new NodeWait(limit);
        try {
            wait.retry(peer.control()::nodes);
        } catch (ClientException e) {
            return peer; // the command meets the same failure, and reports it as it does without this option
        }
        return new Peer(
                peer.identity(),
                peer.profile(),
                peer.node(),
                peer.state(),
                builder -> peer.transport().apply(builder).waitForNode(wait.left()));
    }
}
