package io.unibus.node.cli.snapshot;

import io.unibus.streams.file.FileScope;
import picocli.CommandLine.Option;

/** The options {@code --no-histories} and {@code --no-files} of the commands that copy a store. */
final class HistoryOption {
    @Option(
            names = "--no-histories",
            description = "Leave out the messages of rooms with history, and all stored files.")
    private boolean isLeftOut;

    @Option(names = "--no-files", description = "Leave out stored files, except the contents and results of jobs.")
    private boolean leavesFiles;

    boolean isLeftOut() {
        return isLeftOut;
    }

    FileScope files() {
        return leavesFiles ? FileScope.OF_JOBS : FileScope.ALL;
    }
}
