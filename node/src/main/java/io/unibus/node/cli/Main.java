package io.unibus.node.cli;

import io.unibus.cli.options.PathEncoding;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.program.ProcessArguments;
import io.unibus.cli.terminal.NoticeStream;
import io.unibus.cli.terminal.StandardOutput;
import io.unibus.cli.terminal.WindowsConsole;
import io.unibus.node.NodeLogging;
import io.unibus.protocol.JavaCrypto;
import java.io.BufferedWriter;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/** The program's entry point. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        JavaCrypto.prefer();
        // The client library logs through the platform, whose own format has two lines.
        System.getProperties().putIfAbsent("java.util.logging.SimpleFormatter.format", "unibus: %5$s%6$s%n");
        WindowsConsole.useUtf8();
        HeapKeeper.start();
        int exitCode = run(args);
        NodeLogging.flush();
        System.exit(exitCode == 0 && StandardOutput.isLost() ? ExitCode.UNEXPECTED.code() : exitCode);
    }

    private static int run(String[] received) {
        PrintWriter err = utf8(new NoticeStream(System.err));
        try {
            String[] args = ProcessArguments.read(received);
            PathEncoding.problem(args).ifPresent(problem -> {
                throw new FatalException(ExitCode.CONFIGURATION, problem);
            });
            return RootCommand.commandLineFor(args)
                    .setOut(utf8(System.out))
                    .setErr(err)
                    .execute(args);
        } catch (FatalException e) {
            err.println("unibus: " + e.getMessage());
            return e.exitCode().code();
        }
    }

    /** Returns a writer that ignores the locale and the code page, in which names would lose characters. */
    private static PrintWriter utf8(OutputStream stream) {
        return new PrintWriter(new BufferedWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8)), true);
    }
}
