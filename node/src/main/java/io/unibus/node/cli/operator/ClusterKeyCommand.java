package io.unibus.node.cli.operator;

import io.unibus.cli.options.BaseCommand;
import io.unibus.node.bus.keys.ClusterKey;
import java.nio.file.Path;
import java.security.SecureRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code unibus cluster-key}: makes the secret that the nodes of a cluster share. */
@Command(
        name = "cluster-key",
        description = "Write the secret that the nodes of a cluster share to the new file FILE (mode 0600). Copy it to"
                + " each host, as DATA/cluster.key or named with --cluster-key. Anybody who has it can act"
                + " as a node.",
        footer = {"", "Example:", "  unibus cluster-key cluster.key"})
public final class ClusterKeyCommand extends BaseCommand {
    @Parameters(paramLabel = "FILE", description = "The file to create.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path file;

    @Override
    public void run() {
        ClusterKey.createNew(file.toAbsolutePath(), new SecureRandom());
        out().println("cluster key written to " + file);
    }
}
