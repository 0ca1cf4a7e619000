package io.unibus.cli.options;

import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.client.StateDirectory;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a command that needs no identity on the host of a node, and that of an admin elsewhere. */
public final class AdminOptions {
    @Mixin
    private final NodeChoice choice = new NodeChoice();

    @Mixin
    private final ProfileOption profile = new ProfileOption();

    @Option(
            names = "--identity",
            paramLabel = "FILE",
            description = "Seed file of an admin. For a node on another host, pass this option or --profile.")
    private @Nullable Path identityFile;

    /** Returns the options that choose the node. */
    public NodeChoice node() {
        return choice;
    }

    /**
     * Returns the admin that is named. The default profile and UNIBUS_IDENTITY do not count, so that they change nothing for
     * commands on the host; nor does UNIBUS_PROFILE beside {@code --data-dir}.
     */
    public Optional<Peer> named() {
        choice.refuseBoth("--identity", "--profile", "the identity");
        Path seed = identityFile;
        if (seed != null) {
            NodeAddress node = choice.addressPreferringUrl();
            return Optional.of(
                    new Peer(Identity.load(seed), Optional.empty(), node, () -> StateDirectory.pathBeside(seed)));
        }
        if (!profile.isGiven() && (!profile.isNamed() || choice.isGiven("--data-dir"))) {
            return Optional.empty();
        }
        Profile loaded = profile.load();
        return Optional.of(new Peer(
                loaded.identity(), Optional.of(loaded), choice.addressFor(loaded, profile), loaded::stateDirectory));
    }
}
