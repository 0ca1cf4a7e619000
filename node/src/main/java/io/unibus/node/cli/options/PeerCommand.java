package io.unibus.node.cli.options;

import io.unibus.client.ClientListener;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.client.StateDirectory;
import io.unibus.client.StatusClient;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that sends signed HTTP requests to a node, with the identity of a peer. */
public abstract class PeerCommand extends BaseCommand {
    /** Longest wait for a command of version 0.1 that uses the same state directory. */
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(5);

    @Mixin
    private final NodeChoice choice = new NodeChoice();

    @Option(
            names = "--identity",
            paramLabel = "FILE",
            defaultValue = "${env:UNIBUS_IDENTITY:-}",
            description = "Seed file of the identity to act as, created by `unibus identity new`. Default:"
                    + " UNIBUS_IDENTITY.")
    private @Nullable Path identityFile;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            defaultValue = "${env:UNIBUS_STATE:-}",
            description = "Directory that stores the verified members of each room. Default: UNIBUS_STATE, or the"
                    + " name of the seed file with .state appended.")
    private @Nullable Path stateDirectory;

    private @Nullable NodeAddress node;

    @Override
    public final void run() {
        if (identityFile == null || identityFile.toString().isEmpty()) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(),
                    "an identity is missing: give --identity FILE, or create one with `unibus identity new FILE`");
        }
        Identity identity = Identity.load(identityFile);
        NodeAddress found = choice.address();
        node = found;
        run(identity, ControlPlaneClient.of(found.url(), identity, found.trust()));
    }

    /** Returns the builder of a client of the bus, for the rooms that the command names. */
    protected final UnibusClientBuilder bus(Identity identity, ClientListener listener) {
        NodeAddress found = Objects.requireNonNull(node);
        UnibusClientBuilder builder = UnibusClient.builder(found.url())
                .identity(identity)
                .state(statePath())
                .onlyNamedRooms()
                .listener(listener);
        found.trust().ifPresent(builder::trust);
        return builder;
    }

    /** Returns a client for the status of the chosen node. */
    protected final StatusClient statusClient(Identity identity) {
        NodeAddress found = Objects.requireNonNull(node);
        return new StatusClient(found.url(), Optional.of(identity), found.trust());
    }

    protected abstract void run(Identity identity, ControlPlaneClient client);

    /** Runs an action on rooms with the state directory open, where their verified chains are kept, and returns its result. */
    protected final <T> T withRooms(Identity identity, ControlPlaneClient client, Function<Rooms, T> action) {
        try (StateDirectory state = openState()) {
            return action.apply(new Rooms(client, identity, state));
        }
    }

    private StateDirectory openState() {
        return StateDirectory.open(statePath(), LOCK_TIMEOUT);
    }

    private Path statePath() {
        return stateDirectory == null || stateDirectory.toString().isEmpty()
                ? StateDirectory.pathBeside(Objects.requireNonNull(identityFile))
                : stateDirectory;
    }
}
