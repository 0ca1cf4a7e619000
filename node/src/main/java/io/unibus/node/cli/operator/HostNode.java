package io.unibus.node.cli.operator;

import io.unibus.cli.options.LocalNode;
import io.unibus.cli.options.NodeAddress;
import io.unibus.node.host.DataDirectory;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the node of this host by the files in its data directory. */
public final class HostNode implements LocalNode {
    @Override
    public Optional<Running> findRunning(Path dataDir) {
        return DataDirectory.findRunning(dataDir)
                .map(node ->
                        new Running(NodeAddress.ofHost(node.http(), node.admin(), node.certificates()), node.store()));
    }

    @Override
    public Optional<Long> findHolder(Path dataDir) {
        return DataDirectory.findHolder(dataDir);
    }
}
