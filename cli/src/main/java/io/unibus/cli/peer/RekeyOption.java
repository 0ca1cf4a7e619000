package io.unibus.cli.peer;

import io.unibus.client.UnibusClientBuilder;
import picocli.CommandLine.Option;

/** The option of the commands that stay on the bus, against the rekeys that the client of an owner makes by itself. */
public final class RekeyOption {
    @Option(
            names = "--manual-rekeys",
            description = "As an owner, do not rekey when a member has left or is revoked; only report it.")
    private boolean manual;

    public UnibusClientBuilder applyTo(UnibusClientBuilder client) {
        return manual ? client.manualRekeys() : client;
    }
}
