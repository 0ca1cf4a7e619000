package io.unibus.node.storage;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.node.config.StoreKind;
import io.unibus.node.host.DataDirectory;
import io.unibus.node.host.OpenFiles;
import io.unibus.protocol.RoomId;
import io.unibus.store.Store;
import io.unibus.store.UserLookup;
import io.unibus.store.UserStore;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.jetstream.JetStreamStore;
import io.unibus.store.jetstream.JetStreamStoreOptions;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.sqlite.DatabaseCheck;
import io.unibus.store.sqlite.PairedStreams;
import io.unibus.store.sqlite.SqliteLibrary;
import io.unibus.store.sqlite.SqliteStore;
import io.unibus.store.sqlite.SqliteUserLookup;
import io.unibus.store.transfer.MigrationMarker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Opens stores, for the node itself and for commands on its host. */
public final class NodeStore {
    /** The owner of the read barriers that commands write. Nodes use their own names. */
    private static final String COMMAND_BARRIER = "_command";

    private NodeStore() {}

    /** Opens the allowlist of a cluster for a command on this host. */
    public static UserStore openReplicatedUsers(ConnectionSource connections, Duration opTimeout) {
        return JetStreamStore.openUsers(connections, JetStreamStoreOptions.of(COMMAND_BARRIER, opTimeout, opTimeout));
    }

    /** Opens the store of a cluster for a command on this host, which reads all rooms into memory. */
    public static Store openReplicated(ConnectionSource connections, Duration opTimeout) {
        return JetStreamStore.openWithoutRepairs(
                connections, JetStreamStoreOptions.of(COMMAND_BARRIER, opTimeout, opTimeout));
    }

    /**
     * Checks that a database is the one that a running node has open. If it was replaced, the node would not see what
     * a command writes there, nor the command what the node wrote.
     *
     * @throws FatalException when the running node's database was removed or replaced
     */
    public static void requireOfRunningNode(Path database) {
        Path directory = database.toAbsolutePath().resolveSibling(".").normalize();
        DataDirectory.findRunning(directory)
                .filter(node -> node.store().equals(StoreKind.SQLITE.toString()))
                .filter(node -> !OpenFiles.mayInclude(node.pid(), database))
                .ifPresent(node -> {
                    throw new FatalException(
                            ExitCode.UNAVAILABLE,
                            "the node that runs in " + directory + " (process " + node.pid() + ") has an earlier "
                                    + database.getFileName() + " open, which was removed or replaced. Put that"
                                    + " file back, or restart the node to use the present one");
                });
    }

    /**
     * Opens the SQLite store in a data directory.
     *
     * @throws FatalException when it cannot be opened; the message says what to do
     */
    public static Store open(Path dataDir, Duration opTimeout) {
        return open(dataDir, database -> SqliteStore.open(database, streamsIn(dataDir), opTimeout));
    }

    /**
     * Checks a database beside an empty folder of streams, before a server fills that. It is all that shows the loss of the streams
     * of an earlier release.
     *
     * @throws FatalException when the database has had streams
     */
    public static void requireStreams(Path dataDir, Duration opTimeout) {
        if (Files.exists(dataDir.resolve("unibus.db")) && streamsIn(dataDir).isEmpty()) {
            open(dataDir, opTimeout).close();
        }
    }

    /**
     * Checks that the database and the streams in a data directory belong together. Changes nothing.
     *
     * @throws FatalException when they do not
     */
    public static void requirePaired(Path dataDir) {
        try {
            DatabaseCheck.requirePaired(dataDir.resolve("unibus.db"), streamsIn(dataDir));
        } catch (StoreUnusableException e) {
            throw new FatalException(ExitCode.CONFIGURATION, String.valueOf(e.getMessage()), e);
        }
    }

    private static PairedStreams streamsIn(Path dataDir) {
        Path store = dataDir.resolve("jetstream");
        // Streams beside buckets belong to those.
        return new PairedStreams(store, () -> hasStreams(store, "HISTORY") && !hasStreams(store, "CONTROL"));
    }

    private static boolean hasStreams(Path store, String account) {
        String[] streams = store.resolve("jetstream/" + account + "/streams")
                .toFile()
                .list((folder, name) -> !name.startsWith("."));
        return streams != null && streams.length > 0;
    }

    /**
     * Opens the allowlist in the SQLite store of a data directory for reading, which leaves an older schema as it is.
     *
     * @throws FatalException when it cannot be opened; the message says what to do
     */
    public static UserLookup openUserLookup(Path dataDir, Duration opTimeout) {
        return open(dataDir, database -> SqliteUserLookup.open(database, opTimeout));
    }

    /**
     * Checks that a database was not migrated to a cluster.
     *
     * @throws FatalException when it was, because the cluster now has the newer records
     */
    public static void requireNotMigrated(Path database) {
        MigrationMarker.read(database).ifPresent(migrated -> {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "the store " + database + " was migrated to a cluster at " + migrated.at()
                            + " and is out of date: start the node with --store kv. If you want the old store back for"
                            + " good, move " + MigrationMarker.of(database) + " away");
        });
    }

    private static <T> T open(Path dataDir, Function<Path, T> opener) {
        requireNotMigrated(dataDir.resolve("unibus.db"));
        try {
            SqliteLibrary.unpackInto(dataDir.resolve("bin"));
            return opener.apply(dataDir.resolve("unibus.db"));
        } catch (StoreUnusableException e) {
            throw new FatalException(ExitCode.CONFIGURATION, String.valueOf(e.getMessage()), e);
        } catch (StoreUnavailableException e) {
            throw new FatalException(ExitCode.TRY_AGAIN, String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns clauses that say what is damaged in a database; none if it is whole. */
    public static List<String> faultsOf(Path database) {
        return DatabaseCheck.faultsOf(database);
    }

    public static boolean hasRoom(Path database, RoomId room) {
        return DatabaseCheck.hasRoom(database, room);
    }

    /** Makes a store read a stream again, if it has a view of it. */
    public static void distrust(Store store, String stream) {
        if (store instanceof JetStreamStore replicated) {
            replicated.distrust(stream);
        }
    }
}
