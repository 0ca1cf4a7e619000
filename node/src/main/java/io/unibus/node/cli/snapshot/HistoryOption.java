package io.unibus.node.cli.snapshot;

import picocli.CommandLine.Option;

/** The option {@code --no-histories} of the commands that copy a store. */
final class HistoryOption {
    @Option(names = "--no-histories", description = "Leave out the messages of rooms with history.")
    private boolean isLeftOut;

    boolean isLeftOut() {
        return isLeftOut;
    }
}
