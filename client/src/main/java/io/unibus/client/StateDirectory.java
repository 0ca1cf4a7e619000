package io.unibus.client;

import io.unibus.client.internal.state.ChainPins;
import io.unibus.client.internal.state.ClientState;
import io.unibus.client.internal.state.FileFolder;
import io.unibus.client.internal.state.FilePins;
import io.unibus.client.internal.state.FileRoomMemory;
import io.unibus.client.internal.state.JoinedNames;
import io.unibus.client.internal.state.RoomMemory;
import io.unibus.client.internal.state.StateFormat;
import io.unibus.client.internal.state.StateLocks;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.FileAccess;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * The persistent memory of an identity about its rooms, in a directory that its processes share. It prevents
 * nodes from showing an old or a different chain after a restart. Holds no secrets, but reveals who communicates with
 * whom, so the directory has mode 0700; the files in it have the modes of the process's umask. Thread-safe; the creator
 * closes it, and must not use any {@link Rooms} based on it afterwards.
 */
public final class StateDirectory implements AutoCloseable {
    private static final String SUFFIX = ".state";
    private static final Set<PosixFilePermission> OWNERS = PosixFilePermissions.fromString("rwx------");

    private final ClientState state;

    private StateDirectory(ClientState state) {
        this.state = state;
    }

    /** Returns the path of the directory beside a seed file: that file's name with {@code .state} appended. */
    public static Path pathBeside(Path seedFile) {
        Path seed = seedFile.toAbsolutePath();
        return seed.resolveSibling(seed.getFileName() + SUFFIX);
    }

    /**
     * Opens a directory; creates it when it does not exist.
     *
     * @param timeout how long to wait for another reader of a saved position
     * @throws StateDirectoryException when it is accessible to others than its owner, a
     *     newer unibus has written it, or it cannot be created or read
     */
    public static StateDirectory open(Path directory, Duration timeout) {
        try {
            createIfMissing(directory);
            StateFormat format = new StateFormat(directory);
            format.requireKnown();
            requirePrivate(directory);
            Path rooms = directory.resolve("rooms");
            createIfMissing(rooms);
            Path path = directory.toRealPath();
            Path roomsPath = path.resolve(rooms.getFileName());
            StateLocks locks = StateLocks.open(path, timeout);
            try {
                format.claim(locks); // checks again, since a newer process may have claimed it meanwhile
            } catch (StateDirectoryException e) {
                locks.close();
                throw e;
            }
            return new StateDirectory(new ClientState(
                    new FilePins(roomsPath, locks),
                    new FileRoomMemory(path, roomsPath, locks),
                    new FileFolder(path.resolve(FileFolder.ISSUED), locks),
                    new FileFolder(path.resolve(FileFolder.AWAITED), locks),
                    new FileFolder(path.resolve("deleted"), ".txt", locks),
                    new FileFolder(path.resolve("replaced"), ".txt", locks),
                    new FileFolder(path.resolve("nodes"), locks),
                    JoinedNames.in(path, locks),
                    locks::close));
        } catch (IOException e) {
            throw new StateDirectoryException("cannot use the state directory " + directory + ": " + e, e);
        }
    }

    ClientState state() {
        return state;
    }

    ChainPins pins() {
        return state.pins();
    }

    RoomMemory memory() {
        return state.memory();
    }

    private static void createIfMissing(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        try {
            FileAccess.createDirectory(directory);
            DurableFiles.forceName(directory);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw new StateDirectoryException(
                        "cannot use the state directory " + directory + ": it is a file; name a directory instead", e);
            }
        }
    }

    private static void requirePrivate(Path directory) throws IOException {
        if (FileAccess.isListedForOthers(directory)) {
            throw openToOthers(directory);
        }
        if (!FileAccess.hasModes(directory)) {
            return;
        }
        Set<PosixFilePermission> others = EnumSet.copyOf(Files.getPosixFilePermissions(directory));
        others.removeAll(OWNERS);
        boolean isOurs =
                Files.exists(directory.resolve(StateLocks.FILE)) && SecretFile.ownerOf(directory) == HostUser.id();
        // Orchestrators open volumes to a group at each start.
        if (isOurs && !others.contains(PosixFilePermission.OTHERS_WRITE)) {
            Files.setPosixFilePermissions(directory, OWNERS);
        } else if (!others.isEmpty()) {
            throw openToOthers(directory);
        }
    }

    private static StateDirectoryException openToOthers(Path directory) {
        return new StateDirectoryException(
                directory + " is accessible to other users: run `" + FileAccess.restrictCommand(directory) + "`");
    }

    /** Ends the use of the directory, and releases the names of saved positions for other processes. */
    @Override
    public void close() {
        state.release().run();
    }
}
