package io.unibus.node.host;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.program.OperatingSystem;
import io.unibus.client.HostUser;
import io.unibus.client.SecretFile;
import io.unibus.embeddednats.ProcessIdentity;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.FileAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The directory with all data of a node, readable only by its owner. {@link #lock} makes this process the only node on
 * it until {@link #close} or the end of the process.
 */
public final class DataDirectory implements AutoCloseable {

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    /**
     * The depth to which permissions are restored. Below it are only streams and unpacked programs, whose own
     * directories are private.
     */
    private static final int DEPTH_OF_SECRETS = 2;

    /**
     * The files by which a directory is recognized as a node's. A directory without any of them is used for something
     * else.
     */
    private static final Set<String> OUR_FILES = Set.of("lock", "unibus.db", "cluster.key");

    /** The files that git, macOS and a new file system leave in a directory that its user regards as empty. */
    private static final Set<String> PLACEHOLDERS = Set.of(".gitkeep", ".DS_Store", "lost+found");

    /** The field with the start time of the node's process, as {@link ProcessIdentity#startTimeOf} returns it. */
    private static final String PROCESS_START = "process_start";

    /**
     * The directories that this process has locked. The kernel drops a lock when its process closes any descriptor of
     * the file, so these lock files must not even be opened again.
     */
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    private static final String LOCK = "lock";
    private static final String BUCKETS = "jetstream";
    private static final String CHOOSE = "choose another directory with --data-dir";

    private final Path path;
    private @Nullable HeldLock lock;

    private DataDirectory(Path path) {
        this.path = path;
    }

    /** @param directory the real path of the locked directory */
    private record HeldLock(Path directory, FileChannel channel) {}

    /**
     * The announcement of a running node, by which commands on the host find it.
     *
     * @param pid of the Java process
     * @param childPid of its nats-server when it became ready
     * @param admin the URL for this host's own commands, if there is one besides {@code http}
     * @param certificates the SHA-256 fingerprints of the node's certificates, in hexadecimal; empty without TLS
     * @param cluster the address on which the other nodes connect; empty for a standalone node
     * @param clusterKey the file of the cluster key
     */
    public record RunningNode(
            long pid,
            long childPid,
            String http,
            Optional<String> admin,
            String nats,
            List<String> certificates,
            Optional<String> cluster,
            Path clusterKey,
            String store,
            String version,
            Instant startedAt) {
        public RunningNode {
            certificates = List.copyOf(certificates);
        }

        void writeFields(JsonWriter json) {
            json.field("pid", pid);
            json.field("child_pid", childPid);
            json.field("http", http);
            admin.ifPresent(url -> json.field("admin", url));
            json.field("nats", nats);
            json.strings("certificates", certificates);
            cluster.ifPresent(address -> json.field("cluster", address));
            json.field("cluster_key", clusterKey.toString());
            json.field("store", store);
            json.field("version", version);
            json.field("started_at", startedAt);
        }

        private static RunningNode fromJson(JsonObject json) {
            return new RunningNode(
                    json.requiredLong("pid"),
                    json.requiredLong("child_pid"),
                    json.requiredString("http"),
                    json.string("admin"),
                    json.requiredString("nats"),
                    json.strings("certificates"),
                    json.string("cluster"),
                    Path.of(json.requiredString("cluster_key")),
                    json.requiredString("store"),
                    json.requiredString("version"),
                    json.requiredInstant("started_at"));
        }
    }

    /**
     * Opens the directory, and creates it if it does not exist.
     *
     * @throws FatalException when it belongs to another user, others may write to it, a newer unibus has written it, or
     *     it cannot be used
     */
    public static DataDirectory open(Path path) {
        OperatingSystem.requireUnix("a command on the data directory of a node");
        return open(path, HostUser.id());
    }

    static DataDirectory open(Path path, long user) {
        try {
            if (!Files.isDirectory(path)) {
                FileAccess.createDirectories(path);
            }
            requireOwner(path, user);
            DataFormat.requireKnown(path);
            makePrivate(path);
            if (!Files.isWritable(path)) {
                throw Files.getFileStore(path).isReadOnly()
                        ? unusable(path, "its file system is read-only", "mount it for writing, or " + CHOOSE, null)
                        : unusable(path, "it is not writable for this user", "run `chmod 700 " + path + "`", null);
            }
        } catch (IOException e) {
            throw unusable(path, e);
        }
        return new DataDirectory(path);
    }

    /**
     * Checks that the directory belongs to this user. Otherwise files that root creates would be unusable for the
     * owner, and root could load a program that the owner put there.
     */
    private static void requireOwner(Path path, long user) throws IOException {
        if (SecretFile.ownerOf(path) != user) {
            String name = Files.getOwner(path).getName();
            throw unusable(
                    path,
                    "it belongs to " + name,
                    "run this as its owner, for example `sudo -u " + name + " unibus ...`, or "
                            + (Files.isWritable(path) ? "name a new directory in it" : CHOOSE),
                    null);
        }
    }

    private static void makePrivate(Path path) throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
        if (OWNER_ONLY.containsAll(permissions)) {
            return;
        }
        boolean isOurs = OUR_FILES.stream().anyMatch(name -> Files.exists(path.resolve(name)));
        boolean othersWrite = permissions.contains(PosixFilePermission.OTHERS_WRITE)
                || (permissions.contains(PosixFilePermission.GROUP_WRITE) && !isOurs);
        if (othersWrite || !(isOurs || isEmpty(path))) {
            throw unusable(
                    path,
                    "other users may " + (othersWrite ? "write to it" : "read it, and it has other files"),
                    "run `chmod 700 " + path + "` if it is for the node alone, or " + CHOOSE,
                    null);
        }
        restorePermissions(path, permissions);
    }

    /**
     * Removes the permissions of other users from the directory and its files. Orchestrators add such permissions to
     * volumes at each start.
     */
    private static void restorePermissions(Path path, Set<PosixFilePermission> permissions) throws IOException {
        Files.setPosixFilePermissions(path, OWNER_ONLY);
        makeFilesPrivate(path, SecretFile.ownerOf(path), DEPTH_OF_SECRETS);
        // A logger in a field would cost each peer command that looks for a node 25 ms.
        LoggerFactory.getLogger(DataDirectory.class)
                .info(
                        "{} had mode {}; removed the permissions of other users",
                        path,
                        PosixFilePermissions.toString(permissions));
    }

    /** Changes only the files of a user. It enters no directory of another user, such as root's {@code lost+found}. */
    private static void makeFilesPrivate(Path directory, long user, int depth) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                if (Files.isSymbolicLink(file) || SecretFile.ownerOf(file) != user) {
                    continue;
                }
                Set<PosixFilePermission> own = new HashSet<>(Files.getPosixFilePermissions(file));
                if (own.retainAll(OWNER_ONLY)) {
                    Files.setPosixFilePermissions(file, own);
                }
                if (depth > 1 && Files.isDirectory(file)) {
                    makeFilesPrivate(file, user, depth - 1);
                }
            }
        }
    }

    /**
     * Returns whether the directory is empty. One that holds other files, such as a home directory, was named by
     * mistake, and its permissions must not be changed.
     */
    private static boolean isEmpty(Path path) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.allMatch(DataDirectory::isPlaceholder);
        }
    }

    /** Returns whether a directory with only this file counts as empty. */
    public static boolean isPlaceholder(Path file) {
        return PLACEHOLDERS.stream().anyMatch(file::endsWith);
    }

    /**
     * Locks the directory, so that this process is the only node on it.
     *
     * @throws FatalException when another node has locked it
     */
    public void lock() {
        try {
            Path real = path.toRealPath();
            if (!LOCKED.add(real)) {
                throw inUse(" (process " + ProcessHandle.current().pid() + ")");
            }
            FileChannel channel = openLocked(real);
            lock = new HeldLock(real, channel);
            channel.truncate(0);
            channel.write(
                    ByteBuffer.wrap(describe(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII)));
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    /** Reads files of a data directory. */
    public interface Reading {
        void run() throws IOException;
    }

    /**
     * Reads files that a node changes, and keeps nodes from starting meanwhile. The caller may hold the lock already.
     *
     * @throws FatalException when another process has locked the directory
     */
    public static void readWhileUnused(Path dataDir, Reading reading) throws IOException {
        Path real = dataDir.toRealPath();
        if (Files.notExists(real.resolve(LOCK)) || !LOCKED.add(real)) {
            reading.run();
            return;
        }
        try (FileChannel channel = FileChannel.open(real.resolve(LOCK), StandardOpenOption.READ)) {
            if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
                throw new FatalException(
                        ExitCode.TRY_AGAIN,
                        "the data directory " + dataDir + " is in use" + readHolder(channel)
                                + ", perhaps by a node that is starting or runs in another container. To do: try again"
                                + " when it is ready, run this command in its container, or stop it");
            }
            reading.run();
        } finally {
            LOCKED.remove(real);
        }
    }

    /** Records the version of the directory's format, if it names none yet. Call it after {@link #lock}. */
    public void recordFormat() {
        try {
            DataFormat.record(path);
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    /** Returns what the lock file says of a process: its pid and start time. */
    private static String describe(long pid) {
        return pid + " " + ProcessIdentity.startTimeOf(pid).orElse(0L) + "\n";
    }

    /**
     * Returns the pid of the process that has a data directory locked, such as a node that has not announced itself yet;
     * empty when there is none, or when this user may not look there.
     */
    public static Optional<Long> findHolder(Path dataDir) {
        try {
            if (LOCKED.contains(dataDir.toRealPath())) {
                return Optional.of(ProcessHandle.current().pid());
            }
            String holder = Files.readString(dataDir.resolve(LOCK));
            long pid = Long.parseLong(holder.replaceFirst("\\s.*", "").strip());
            return holder.equals(describe(pid)) ? Optional.of(pid) : Optional.empty();
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    private FileChannel openLocked(Path real) throws IOException {
        boolean locked = false;
        try {
            FileChannel channel = FileChannel.open(
                    real.resolve(LOCK),
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    FileAccess.ofPrivateFile(real));
            locked = channel.tryLock() != null;
            if (!locked) {
                String holder = readHolder(channel);
                channel.close();
                throw inUse(holder);
            }
            return channel;
        } finally {
            if (!locked) {
                LOCKED.remove(real);
            }
        }
    }

    private FatalException inUse(String holder) {
        return new FatalException(
                ExitCode.TRY_AGAIN,
                "the data directory " + path + " is in use by another node" + holder
                        + ": stop that node first, or give this one its own --data-dir");
    }

    public Path path() {
        return path;
    }

    /**
     * Marks the directory as that of a node in a cluster, which has no database. So commands do not make one while the
     * node joins its cluster.
     */
    public void reserveForBuckets() {
        try {
            FileAccess.createDirectories(path.resolve(BUCKETS));
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    /** Returns whether a directory holds the buckets of a cluster, or is reserved for them, and not a database. */
    public static boolean isOfCluster(Path dataDir) {
        return Files.exists(dataDir.resolve(BUCKETS)) && !Files.exists(dataDir.resolve("unibus.db"));
    }

    /** Writes the token of the running node. Call it before {@link #announce}. */
    public void deposit(HostToken token) {
        try {
            token.writeTo(path);
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    /** Writes the announcement of the running node atomically. */
    public void announce(RunningNode node) {
        try {
            DurableFiles.rewritePrivate(announcement(path), JsonWriter.object(json -> {
                node.writeFields(json);
                ProcessIdentity.startTimeOf(node.pid()).ifPresent(start -> json.field(PROCESS_START, start));
            }));
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    public void withdrawAnnouncement() {
        try {
            Files.deleteIfExists(announcement(path));
            HostToken.deleteIn(path);
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    /**
     * Returns the node that announced itself in a data directory, if its process still runs; empty when this user may
     * not read the announcement.
     */
    public static Optional<RunningNode> findRunning(Path dataDir) {
        try {
            JsonObject json = JsonObject.parse(Files.readAllBytes(announcement(dataDir)));
            RunningNode node = RunningNode.fromJson(json);
            // The pid of an ended process may belong to another one by now.
            return ProcessIdentity.startTimeOf(node.pid())
                    .filter(start -> json.number(PROCESS_START).equals(Optional.of(start)))
                    .map(start -> node);
        } catch (NoSuchFileException | AccessDeniedException e) {
            return Optional.empty();
        } catch (IOException | MalformedException e) {
            if (Files.isRegularFile(dataDir)) {
                throw unusable(dataDir, "it is a file", CHOOSE, e);
            }
            throw new FatalException(
                    ExitCode.CONFIGURATION, announcement(dataDir) + " cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Checks that other users can neither read nor replace a file that holds a secret. Links are followed, since
     * mounted secrets are links. Root may use the secret that a node's user keeps in a directory of its own.
     *
     * @throws FatalException when others can
     */
    public static void requirePrivate(Path file) throws IOException {
        OperatingSystem.requireUnix("a command with the key of a node");
        requirePrivate(file, HostUser.id());
    }

    static void requirePrivate(Path file, long user) throws IOException {
        long owner = SecretFile.ownerOf(file);
        boolean isOfNodeOnThisHost = user == 0 && owner == SecretFile.ownerOf(directoryOf(file));
        if (owner != user && owner != 0 && !isOfNodeOnThisHost) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    file + " holds a secret and belongs to "
                            + Files.getOwner(file).getName()
                            + ", who is neither this user nor root: take a copy of your"
                            + " own with mode 600");
        }
        if (!SecretFile.isPrivate(file, user)) {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    file + " holds a secret and has mode " + PosixFilePermissions.toString(permissions)
                            + ": run `chmod 600 " + file + "`, and replace the secret if others may have read it");
        }
    }

    private static Path directoryOf(Path file) {
        return file.toAbsolutePath().resolveSibling(".").normalize();
    }

    /** Releases the lock. Idempotent. */
    @Override
    public void close() {
        @Nullable HeldLock held = lock;
        lock = null;
        if (held != null) {
            try {
                held.channel().close();
                LOCKED.remove(held.directory());
            } catch (IOException e) {
                throw unusable(path, e);
            }
        }
    }

    private static Path announcement(Path dataDir) {
        return dataDir.resolve("node.json");
    }

    private static String readHolder(FileChannel channel) throws IOException {
        ByteBuffer text = ByteBuffer.allocate(32);
        channel.read(text, 0);
        String pid = new String(text.array(), 0, text.position(), StandardCharsets.US_ASCII)
                .strip()
                .replaceFirst(" .*", "");
        return pid.isEmpty() ? "" : " (process " + pid + ")";
    }

    private static FatalException unusable(Path path, IOException e) {
        String message = String.valueOf(e.getMessage());
        if (e instanceof FileAlreadyExistsException exists) {
            return unusable(path, exists.getFile() + " is a file", CHOOSE, e);
        }
        if (message.contains("No space left on device") || message.contains("quota")) {
            return new FatalException(
                    ExitCode.TRY_AGAIN,
                    unusable(path, message, "free space there, or " + CHOOSE, e).getMessage(),
                    e);
        }
        if (message.contains("Read-only file system")) {
            return unusable(path, message, "mount it for writing, or " + CHOOSE, e);
        }
        String reason = e.getClass().getSimpleName().replace("Exception", "") + ": " + message;
        return unusable(path, reason, "make it writable for this user, or " + CHOOSE, e);
    }

    private static FatalException unusable(Path path, String reason, String advice, @Nullable Throwable cause) {
        return new FatalException(
                ExitCode.CONFIGURATION,
                "the data directory " + path + " cannot be used (" + reason + "): " + advice,
                cause);
    }
}
