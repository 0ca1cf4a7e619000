package io.unibus.cli.options;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.client.StateDirectory;
import io.unibus.client.StateDirectoryException;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.internal.state.FileFolder;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The identity that a command acts as, and the nodes that it asks.
 *
 * @param profile the source of the identity; empty for a seed file
 * @param state returns the path of the state directory, which not every command needs
 * @param transport sets the way to the bus
 */
public record Peer(
        Identity identity,
        Optional<Profile> profile,
        NodeAddress node,
        Supplier<Path> state,
        UnaryOperator<UnibusClientBuilder> transport) {
    /** The longest wait for another reader of a saved position. */
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(5);

    /** Creates a peer that chooses its way to the bus by itself. */
    public Peer(Identity identity, Optional<Profile> profile, NodeAddress node, Supplier<Path> state) {
        this(identity, profile, node, state, UnaryOperator.identity());
    }

    /** Returns a new client of the control plane, which falls back on the nodes that this identity has learned. */
    public ControlPlaneClient control() {
        return controlOfGivenNodes().fallBackOnLearnedNodes(state);
    }

    /** Returns a new client for a report on a node, which no other may give in its place. */
    public ControlPlaneClient controlOfGivenNodes() {
        return ControlPlaneClient.of(node.urls(), identity, node.trust());
    }

    /** Returns a builder of a client of the bus. */
    public UnibusClientBuilder bus() {
        UnibusClientBuilder builder = UnibusClient.builder(node.url())
                .alsoAsk(node.others().toArray(URI[]::new))
                .identity(identity)
                .state(state.get());
        node.trust().ifPresent(builder::trust);
        return transport.apply(builder);
    }

    /** Returns whether the state directory has records of invitation strings. It need not exist. */
    public boolean hasInvited() {
        try {
            return Files.isDirectory(state.get().resolve(FileFolder.ISSUED));
        } catch (StateDirectoryException e) { // there is no place for one
            return false;
        }
    }

    /** Opens the state directory; the caller closes it. */
    public StateDirectory openState() {
        return StateDirectory.open(state.get(), LOCK_TIMEOUT);
    }
}
