package io.unibus.cli.options;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --ca}: the authority that must have signed a node's certificate, over HTTP and on the bus. */
public final class CaOption {
    @Option(
            names = "--ca",
            paramLabel = "CERT",
            defaultValue = "${env:UNIBUS_CA}",
            description =
                    "PEM file with the node's CA certificate, as printed by `unibus ca`. Default: UNIBUS_CA, or the CA"
                            + " certificates that Java trusts. The node in the data directory on this host needs none.")
    private @Nullable Path file;

    public Optional<Path> file() {
        return Optional.ofNullable(file).filter(path -> !path.toString().isEmpty());
    }
}
