package io.unibus.node.cli.monitor;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.StatusClient;
import io.unibus.node.cli.operator.HostNode;
import io.unibus.node.host.DataDirectory;
import io.unibus.node.host.HostToken;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends GET requests with the token of the node in a data directory. It looks for the node before each request, since a
 * restart changes the token, and the port of a node that has ended may be another user's. Thread-safe.
 */
final class HostReader {
    private final Path dataDir;
    private volatile @Nullable Connection last;

    private record Connection(DataDirectory.RunningNode node, StatusClient client) {}

    HostReader(Path dataDir) {
        this.dataDir = dataDir;
    }

    /** @throws FatalException when no node runs in the directory */
    byte[] get(String target) {
        DataDirectory.RunningNode before = findNode();
        @Nullable Connection known = last;
        if (known == null || !known.node().equals(before)) {
            Optional<HostToken> token = HostToken.findIn(dataDir);
            known = new Connection(before, HostNode.addressOf(findNode(), token).statusClient());
            last = known;
        }
        return known.client().get(target);
    }

    private DataDirectory.RunningNode findNode() {
        return DataDirectory.findRunning(dataDir)
                .orElseThrow(() -> new FatalException(ExitCode.UNAVAILABLE, "no node runs in " + dataDir));
    }
}
