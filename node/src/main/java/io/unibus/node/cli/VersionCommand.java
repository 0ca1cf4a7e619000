package io.unibus.node.cli;

import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.program.Version;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.embeddednats.NatsServerException;
import io.unibus.protocol.JsonWriter;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code unibus version}: prints the versions of unibus, its nats-server and Java. */
@Command(
        name = "version",
        description = "Print the versions of unibus, its nats-server and Java.",
        footer = {"", "Example:", "  unibus version --verbose"})
final class VersionCommand extends BaseCommand {
    @Option(
            names = {"-v", "--verbose"},
            description = "Name each nats-server in the jar, with the SHA-256 of its program.")
    private boolean verbose;

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    public void run() {
        json.print(
                out(),
                fields -> {
                    fields.field("unibus", Version.current());
                    Version.commit().ifPresent(commit -> fields.field("commit", commit));
                    serverVersion().ifPresent(version -> fields.field("nats_server", version));
                    fields.field("java", Runtime.version().toString());
                    if (verbose) {
                        fields.array("bundled", NatsBinary.platforms(), VersionCommand::writeServer);
                    }
                },
                this::printText);
    }

    private static void writeServer(String platform, JsonWriter fields) {
        NatsBinary server = NatsBinary.bundled(platform);
        fields.field("platform", platform);
        fields.field("nats_server", server.version());
        fields.field("sha256", server.sha256());
    }

    private void printText() {
        out().println(line());
        if (verbose) {
            for (String platform : NatsBinary.platforms()) {
                NatsBinary server = NatsBinary.bundled(platform);
                out().println("nats-server " + server.version() + " for " + platform + ", SHA-256 " + server.sha256());
            }
        }
    }

    /** Returns empty if the jar has no server for this machine. A peer needs none. */
    private static Optional<String> serverVersion() {
        try {
            return Optional.of(NatsBinary.bundled().version());
        } catch (NatsServerException e) {
            return Optional.empty();
        }
    }

    private static String line() {
        return "unibus " + Version.current() + " ("
                + serverVersion().map(version -> "nats-server " + version).orElse("no nats-server for this platform")
                + ", Java " + Runtime.version()
                + Version.commit().map(commit -> ", commit " + commit).orElse("") + ")";
    }

    /** Provides the output of {@code unibus --version}. */
    static final class Line implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {line()};
        }
    }
}
