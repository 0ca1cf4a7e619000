package io.unibus.node.cli.operator;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.node.bus.keys.ClusterAuthority;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.host.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code unibus ca}: prints the certificate that clients of {@code --tls auto} trust. */
@Command(
        name = "ca",
        description = "Print the certificate of the CA that signs the certificates of all nodes with --tls"
                + " auto. Clients trust it with --ca. It is derived from the cluster's key, but is not"
                + " secret. Its SHA-256 fingerprint is printed on standard error.",
        footer = {
            "",
            "Examples:",
            "  unibus ca > ca.pem",
            "  unibus ca --cluster-key cluster.key > ca.pem",
            "  unibus status --url https://10.0.0.2:8420 --ca ca.pem --identity admin.seed"
        })
public final class CaCommand extends BaseCommand {
    @Option(
            names = "--data-dir",
            converter = ArgumentConverters.ToDirectory.class,
            paramLabel = "DIR",
            defaultValue = "${env:UNIBUS_DATA_DIR:-./unibus-data}",
            description = "Data directory of a node on this host. Default: UNIBUS_DATA_DIR, or ./unibus-data.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path dataDir;

    @Option(
            names = "--cluster-key",
            paramLabel = "FILE",
            defaultValue = "${env:UNIBUS_CLUSTER_KEY}",
            description = "The cluster's key. Default: UNIBUS_CLUSTER_KEY, or that of the node in --data-dir.")
    private @Nullable Path clusterKey;

    @Override
    public void run() {
        Path file = Optional.ofNullable(clusterKey).orElseGet(this::keyOfNode);
        ClusterKey.requireFileName(file);
        if (!Files.exists(file)) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "there is no cluster key " + file + ": with --data-dir, name the data directory of a node that"
                            + " was started before, or name the key with --cluster-key");
        }
        ClusterAuthority authority = ClusterAuthority.of(ClusterKey.loadExisting(file));
        out().print(authority.certificatePem());
        out().flush();
        spec.commandLine().getErr().println("SHA-256 " + authority.fingerprint());
    }

    private Path keyOfNode() {
        return DataDirectory.findRunning(dataDir)
                .map(DataDirectory.RunningNode::clusterKey)
                .orElseGet(() -> dataDir.resolve("cluster.key"));
    }
}
