package io.unibus.cli.options;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/** Finds the node on the host of a command. The program that contains the server implements it. */
public interface LocalNode {
    /** The topmost command, through which all others get the implementation. */
    interface Provider {
        LocalNode localNode();
    }

    /**
     * A node that is ready.
     *
     * @param address its address, with the trust in exactly its certificates, and its token
     * @param store the kind of its store
     */
    record Running(NodeAddress address, String store) {}

    /** Returns the implementation for a command, or for a mixin of one. */
    static LocalNode of(CommandSpec command) {
        return ((Provider) command.commandLine().getCommandSpec().root().userObject()).localNode();
    }

    /** Returns the node that is ready in a data directory; empty if there is none, or if this user may not look there. */
    Optional<Running> findRunning(Path dataDir);

    /** Returns the pid of the process that has locked a data directory, such as a node that is starting. */
    Optional<Long> findHolder(Path dataDir);
}
