package io.unibus.cli.invite;

import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.NodeChoice;
import io.unibus.cli.options.Peer;
import io.unibus.cli.options.PeerOptions;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.value.StateArgument;
import io.unibus.client.Rooms;
import io.unibus.client.StateDirectory;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/** A command that acts as an inviter: as a peer, or without an identity as the host of a node. */
abstract class InviterCommand extends BaseCommand {
    @Mixin
    final PeerOptions options = new PeerOptions();

    /** Returns whether the command works in the node's store. {@code --data-dir} counts for more than the default profile. */
    final boolean isHost() {
        NodeChoice node = options.node();
        return !options.isNamed()
                && !node.isGiven("--identity")
                && !node.isGiven("--url")
                && (node.isGiven("--data-dir") || !options.hasIdentity());
    }

    final LocalInvitations host() {
        StateArgument.warnOfDoubts(spec);
        return ((LocalInvitations.Provider) spec.root().userObject())
                .localInvitations(options.node(), spec.commandLine().getErr());
    }

    /** Runs an action with the state directory of a peer open, and returns its result. */
    static <T> T withRooms(Peer peer, Function<Rooms, T> action) {
        try (StateDirectory state = peer.openState()) {
            return action.apply(new Rooms(peer.control(), peer.identity(), state));
        }
    }

    /** Refuses options before a subcommand's name, which would be ignored. */
    final void requireOwnOptions() {
        if (!spec.parent().commandLine().getParseResult().matchedArgs().isEmpty()) {
            throw new ParameterException(spec.commandLine(), "write the options after `invite " + spec.name() + "`");
        }
    }

    final void tell(String message) {
        spec.commandLine().getErr().println("unibus: " + PrintableText.of(message));
        spec.commandLine().getErr().flush();
    }
}
