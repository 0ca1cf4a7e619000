package io.unibus.client;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The persistent memory of an identity about its rooms, in a directory that one process uses at a time. It prevents
 * nodes from showing an old or a different chain after a restart. Holds no secrets, but reveals who communicates with
 * whom, so the directory has mode 0700; the files in it have the modes of the process's umask. Thread-safe; the creator
 * closes it, and must not use any {@link Rooms} based on it afterwards.
 */
public final class StateDirectory implements AutoCloseable {
    private static final String SUFFIX = ".state";
    private static final String LOCK = "lock";
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Set<PosixFilePermission> OWNERS = PosixFilePermissions.fromString("rwx------");

    /**
     * The directories in use by this process. POSIX releases all locks of a process on a file when it closes any handle
     * of that file, so a second user in the same process must not even open the lock file.
     */
    private static final Set<Path> OPEN_DIRECTORIES = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final FileChannel lockFile;
    private final ChainPins pins;
    private final RoomMemory memory;

    private StateDirectory(Path path, FileChannel lockFile, ChainPins pins, RoomMemory memory) {
        this.path = path;
        this.lockFile = lockFile;
        this.pins = pins;
        this.memory = memory;
    }

    /** Returns the path of the directory beside a seed file: that file's name with {@code .state} appended. */
    public static Path pathBeside(Path seedFile) {
        Path seed = seedFile.toAbsolutePath();
        return seed.resolveSibling(seed.getFileName() + SUFFIX);
    }

    /**
     * Opens a directory; creates it when it does not exist.
     *
     * @param patience how long to wait while another process uses it
     * @throws StateDirectoryException when another process still uses it, it is accessible to others than its owner, a
     *     newer unibus has written it, or it cannot be created or read
     */
    public static StateDirectory open(Path directory, Duration patience) {
        try {
            createIfMissing(directory);
            StateFormat format = new StateFormat(directory);
            format.requireKnown();
            requirePrivate(directory);
            Path rooms = directory.resolve("rooms");
            createIfMissing(rooms);
            Path path = directory.toRealPath();
            Path roomsPath = path.resolve(rooms.getFileName());
            StateDirectory state = new StateDirectory(
                    path, lock(path, patience), new FilePins(roomsPath), new FileRoomMemory(path, roomsPath));
            try {
                format.claim(); // checks again: the process that had the lock may have been a newer one
            } catch (StateDirectoryException e) {
                state.close();
                throw e;
            }
            return state;
        } catch (IOException e) {
            throw new StateDirectoryException("cannot use the state directory " + directory + ": " + e, e);
        }
    }

    ChainPins pins() {
        return pins;
    }

    RoomMemory memory() {
        return memory;
    }

    private static void createIfMissing(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        FileAttribute<?>[] mode = isPosix(directory)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(OWNERS)}
                : new FileAttribute<?>[0];
        try {
            Files.createDirectory(directory, mode);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw new StateDirectoryException(
                        "cannot use the state directory " + directory + ": it is a file; name a directory instead", e);
            }
        }
    }

    private static void requirePrivate(Path directory) throws IOException {
        if (!isPosix(directory)) {
            return;
        }
        Set<PosixFilePermission> others = EnumSet.copyOf(Files.getPosixFilePermissions(directory));
        others.removeAll(OWNERS);
        boolean isOurs = Files.exists(directory.resolve(LOCK)) && SecretFile.ownerOf(directory) == HostUser.id();
        // Orchestrators open volumes to a group at each start.
        if (isOurs && !others.contains(PosixFilePermission.OTHERS_WRITE)) {
            Files.setPosixFilePermissions(directory, OWNERS);
        } else if (!others.isEmpty()) {
            throw new StateDirectoryException(
                    directory + " is accessible to other users: run `chmod 700 " + directory + "`");
        }
    }

    private static FileChannel lock(Path directory, Duration patience) throws IOException {
        long deadline = System.nanoTime() + patience.toNanos();
        for (Optional<FileChannel> lock = tryLock(directory); ; lock = tryLock(directory)) {
            if (lock.isPresent()) {
                return lock.get();
            }
            if (System.nanoTime() - deadline >= 0) {
                throw StateDirectoryException.inUse("the state directory " + directory
                        + " is in use by another process with the same identity: stop that one, or choose another identity"
                        + " or state directory for this one");
            }
            pause(directory);
        }
    }

    /** Pauses between two attempts to lock the directory, since file locks have no timed wait. */
    private static void pause(Path directory) {
        try {
            Thread.sleep(PAUSE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StateDirectoryException("interrupted while waiting for the state directory " + directory, e);
        }
    }

    private static Optional<FileChannel> tryLock(Path directory) throws IOException {
        if (!OPEN_DIRECTORIES.add(directory)) {
            return Optional.empty();
        }
        Optional<FileChannel> lock = Optional.empty();
        try {
            lock = tryLockFile(directory.resolve(LOCK));
            return lock;
        } finally {
            if (lock.isEmpty()) {
                OPEN_DIRECTORIES.remove(directory);
            }
        }
    }

    private static Optional<FileChannel> tryLockFile(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        boolean locked = false;
        try {
            locked = channel.tryLock() != null;
            return locked ? Optional.of(channel) : Optional.empty();
        } finally {
            if (!locked) {
                channel.close();
            }
        }
    }

    static boolean isPosix(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Releases the directory for other processes. */
    @Override
    public synchronized void close() {
        if (!lockFile.isOpen()) {
            return; // perhaps locked by somebody else by now
        }
        try {
            lockFile.close();
            OPEN_DIRECTORIES.remove(path);
        } catch (IOException e) {
            throw new StateDirectoryException("cannot close the lock of the state directory: " + e, e);
        }
    }
}
