package io.unibus.node.cli.operator;

import io.unibus.cli.options.LocalNode;
import io.unibus.cli.options.NodeAddress;
import io.unibus.node.host.DataDirectory;
import io.unibus.node.host.HostToken;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the node of this host by the files in its data directory. */
public final class HostNode implements LocalNode {
    @Override
    public Optional<Running> findRunning(Path dataDir) {
        Optional<HostToken> token = HostToken.findIn(dataDir);
        return DataDirectory.findRunning(dataDir).map(node -> new Running(addressOf(node, token), node.store()));
    }

    /** Returns the address of a node, with its token if it has one. */
    public static NodeAddress addressOf(DataDirectory.RunningNode node, Optional<HostToken> token) {
        NodeAddress address = NodeAddress.ofHost(node.http(), node.admin(), node.certificates());
        return token.map(HostToken::authorization).map(address::authorizedBy).orElse(address);
    }

    @Override
    public Optional<Long> findHolder(Path dataDir) {
        return DataDirectory.findHolder(dataDir);
    }
}
