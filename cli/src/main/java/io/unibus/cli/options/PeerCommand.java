package io.unibus.cli.options;

import io.unibus.client.ClientListener;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.client.StateDirectory;
import io.unibus.client.UnibusClientBuilder;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that sends signed HTTP requests to a node, with the identity of a peer. */
public abstract class PeerCommand extends BaseCommand {
    @Mixin
    private final PeerOptions options = new PeerOptions();

    private @Nullable Peer peer;

    @Override
    public final void run() {
        Peer found = options.resolve();
        peer = found;
        run(found.identity(), found.control());
        afterwards();
    }

    /** Runs after the command has succeeded. */
    protected void afterwards() {}

    protected abstract void run(Identity identity, ControlPlaneClient client);

    /** Returns the identity and the nodes of the running command. */
    protected final Peer peer() {
        return Objects.requireNonNull(peer);
    }

    /** Returns the words that tell a person on which bus a change will happen. */
    protected final String onBus() {
        return "on the bus at " + peer().node().publicUrl();
    }

    /** Returns the builder of a client of the bus, for the rooms that the command names. */
    protected final UnibusClientBuilder bus(Identity identity, ClientListener listener) {
        return peer().bus().identity(identity).onlyNamedRooms().listener(listener);
    }

    /** Runs an action on rooms with the state directory open, where their verified chains are kept, and returns its result. */
    protected final <T> T withRooms(Identity identity, ControlPlaneClient client, Function<Rooms, T> action) {
        try (StateDirectory state = peer().openState()) {
            return action.apply(new Rooms(client, identity, state));
        }
    }
}
