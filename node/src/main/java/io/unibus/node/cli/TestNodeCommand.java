package io.unibus.node.cli;

import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.terminal.ExitHook;
import io.unibus.node.NodeLogging;
import io.unibus.node.demo.NodeForTests;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code unibus test-node}: the child process of the testing libraries. Help and completion do not list it. */
@Command(name = "test-node", description = "Run a temporary node for a testing library, until standard input ends.")
final class TestNodeCommand extends BaseCommand implements Callable<Integer> {
    @Override
    public Integer call() {
        NodeLogging.silence();
        NodeForTests node = new NodeForTests();
        return ExitHook.during(
                () -> {
                    try (node) {
                        node.serve(System.in, out());
                        return ExitCode.OK.code();
                    }
                },
                node::close);
    }
}
