package io.unibus.node.snapshot;

import io.nats.client.Connection;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.StreamFiles;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.host.DataDirectory;
import io.unibus.node.host.ScratchDirectory;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.streams.history.stream.StreamNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A connection to the account of the histories: of a running bus, or of a standalone one on the disk of a stopped node.
 * Closed by whoever opened it.
 */
public final class HistoryAccount implements ConnectionSource, AutoCloseable {
    private final ConnectionSource connections;
    private final Runnable closing;

    private HistoryAccount(ConnectionSource connections, Runnable closing) {
        this.connections = connections;
        this.closing = closing;
    }

    /** Logs in to the bus to which a command is logged in already. */
    public static HistoryAccount beside(ControlAccount login) {
        ControlAccount history = login.logInToHistories();
        return new HistoryAccount(history::connection, history::close);
    }

    /** Uses the connection of a bus in this process, and leaves it open. */
    static HistoryAccount of(NodeBus bus) {
        return new HistoryAccount(bus.child()::historyConnection, () -> {});
    }

    /**
     * Opens a copy of the histories in the data directory of a stopped node, which is not changed. Returns empty if it has
     * none.
     *
     * @throws FatalException when they cannot be copied, or another process uses the directory
     */
    public static Optional<HistoryAccount> ofCopy(Path dataDir) {
        try {
            List<Path> streams = streamsIn(dataDir);
            if (streams.isEmpty()) {
                return Optional.empty();
            }
            // Root must not run a program from a directory in which another user can replace it.
            ScratchDirectory scratch = SnapshotStores.isOwnDirectory(dataDir)
                    ? ScratchDirectory.in(dataDir, "histories-")
                    : ScratchDirectory.create("unibus-histories-");
            return Optional.of(standalone(scratch, key -> StandaloneBus.start(copy(streams, scratch, dataDir), key)));
        } catch (IOException e) {
            throw unreadable(dataDir, e);
        }
    }

    /** Opens the histories in a data directory for writing. The caller holds its lock. */
    public static HistoryAccount in(Path dataDir) {
        try {
            return standalone(ScratchDirectory.in(dataDir, "histories-"), key -> StandaloneBus.start(dataDir, key));
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION, "nothing can be written to " + dataDir + ": " + e.getMessage(), e);
        }
    }

    /** Returns whether the server of a data directory may have stored a file. */
    public static boolean hasFiles(Path dataDir) {
        return !Files.notExists(
                StandaloneBus.streamsIn(dataDir, NodeBus.HISTORY).resolve(StreamNames.FILE_RECORDS));
    }

    private static HistoryAccount standalone(ScratchDirectory scratch, Function<Path, NodeBus> start) {
        try {
            NodeBus bus = start.apply(scratch.resolve("cluster.key"));
            return new HistoryAccount(bus.child()::historyConnection, () -> {
                try (scratch) {
                    bus.close();
                }
            });
        } catch (RuntimeException e) {
            scratch.close();
            throw e;
        }
    }

    private static List<Path> streamsIn(Path dataDir) throws IOException {
        Path directory = StandaloneBus.streamsIn(dataDir, NodeBus.HISTORY);
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> streams = Files.list(directory)) {
            // The server gives a stream that it is deleting a name that begins with a dot.
            return streams.filter(
                            stream -> !String.valueOf(stream.getFileName()).startsWith("."))
                    .toList();
        }
    }

    private static Path copy(List<Path> streams, ScratchDirectory scratch, Path dataDir) {
        Path copy = scratch.resolve("data");
        try {
            DataDirectory.readWhileUnused(dataDir, () -> {
                for (Path stream : streams) {
                    StreamFiles.copyForOneServer(
                            stream,
                            StandaloneBus.streamsIn(copy, NodeBus.HISTORY).resolve(stream.getFileName()));
                }
            });
            return copy;
        } catch (IOException e) {
            throw unreadable(dataDir, e);
        }
    }

    private static FatalException unreadable(Path dataDir, IOException cause) {
        return new FatalException(
                ExitCode.CONFIGURATION,
                "the histories in " + dataDir + " cannot be copied (" + cause.getMessage() + "); nothing was changed."
                        + " To do: free as much disk space as they take, move a damaged one out of "
                        + StandaloneBus.streamsIn(dataDir, NodeBus.HISTORY) + ", or give --no-histories",
                cause);
    }

    @Override
    public Connection connection() {
        return connections.connection();
    }

    @Override
    public void close() {
        closing.run();
    }
}
