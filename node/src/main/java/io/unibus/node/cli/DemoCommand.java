package io.unibus.node.cli;

import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.terminal.TerminalProbe;
import io.unibus.node.NodeLogging;
import io.unibus.node.cli.snapshot.InterruptibleWork;
import io.unibus.node.demo.DemoScript;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code unibus demo}: shows an encrypted room on a node of its own, which is removed at the end. */
@Command(
        name = "demo",
        description = {
            "Show an encrypted room on a temporary node: what members read and what the bus sees, a streamed call, a"
                    + " job that outlives its worker, the removal of a member, and how a client detects a malicious node.",
            "",
            "The node listens on free ports of 127.0.0.1 and keeps its files in a temporary directory; both are"
                    + " removed at the end, also after Ctrl-C. The demo checks each step: exit code 0 means that"
                    + " all checks passed. NO_COLOR=1 turns colours off."
        },
        footer = {"", "Example:", "  unibus demo"})
final class DemoCommand extends BaseCommand implements Callable<Integer> {
    /** Longest time that stopping the node may take; it is reached on very slow hosts only. */
    private static final Duration END_LIMIT = Duration.ofSeconds(15);

    @Override
    public Integer call() {
        NodeLogging.silence();
        DemoScript script = new DemoScript(out(), TerminalProbe.showsColours(System.getenv()));
        return InterruptibleWork.run(
                spec.commandLine().getErr(),
                "The node of the demo is stopped, and its files are removed.",
                END_LIMIT,
                progress -> {
                    script.run();
                    return ExitCode.OK.code();
                });
    }
}
