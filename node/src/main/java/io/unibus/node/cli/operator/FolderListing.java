package io.unibus.node.cli.operator;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.TextTable;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.disk.StreamFolder;
import io.unibus.node.host.DataDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;

/** Lists the folders of one stream for {@code unibus verify --folders}. */
final class FolderListing {
    private FolderListing() {}

    /** @throws FatalException when the node runs, or has no such folder */
    static List<StreamFolder> read(Path dataDir, String stream) {
        List<StreamFolder> folders = new ArrayList<>();
        try {
            if (DataDirectory.findRunning(dataDir).isPresent()) {
                throw new FatalException(
                        ExitCode.UNAVAILABLE,
                        "a node runs in " + dataDir + ", so its folders can still change: stop it first");
            }
            DataDirectory.readWhileUnused(dataDir, () -> {
                try {
                    folders.addAll(StreamFolder.of(stream, new StoreGuard(dataDir, InstantSource.system())));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new CancellationException("interrupted");
                }
            });
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.TRY_AGAIN, dataDir + " cannot be checked (" + e.getMessage() + "): try again", e);
        }
        if (folders.isEmpty()) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    dataDir + " has no folder of " + stream + ": check that name and --data-dir");
        }
        return folders;
    }

    static void print(List<StreamFolder> folders, PrintWriter out) {
        TextTable table = new TextTable("KIND", "STATE", "TERM", "END", "FOLDER");
        for (StreamFolder folder : folders) {
            table.row(
                    folder.kind(),
                    folder.isSound() ? "sound" : "damaged",
                    folder.isRaft() ? Long.toString(folder.term()) : "-",
                    folder.end(),
                    folder.path());
        }
        table.print(out);
    }
}
