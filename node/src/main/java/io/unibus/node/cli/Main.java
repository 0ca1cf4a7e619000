package io.unibus.node.cli;

import io.unibus.cli.options.PathEncoding;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.terminal.StandardOutput;
import io.unibus.node.NodeLogging;
import io.unibus.protocol.JavaCrypto;

/** The program's entry point. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        JavaCrypto.prefer();
        // The client library logs through the platform, whose own format has two lines.
        System.getProperties().putIfAbsent("java.util.logging.SimpleFormatter.format", "unibus: %5$s%6$s%n");
        PathEncoding.problem(args).ifPresent(problem -> {
            System.err.println("unibus: " + problem);
            System.exit(ExitCode.CONFIGURATION.code());
        });
        int exitCode = RootCommand.commandLineFor(args).execute(args);
        NodeLogging.flush();
        System.exit(exitCode == 0 && StandardOutput.isLost() ? ExitCode.UNEXPECTED.code() : exitCode);
    }
}
