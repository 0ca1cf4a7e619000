package io.unibus.store.sqlite;

import io.unibus.protocol.internal.disk.FileAccess;
import io.unibus.store.errors.StoreUnusableException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.JDBC;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

/** Unpacks SQLite's native library. This affects the whole process, because a library is loaded only once. */
public final class SqliteLibrary {
    private static final String LIBRARY_PATH = "org.sqlite.lib.path";
    private static final String LIBRARY_NAME = "org.sqlite.lib.name";
    private static final String TEMPORARY_DIRECTORY = "org.sqlite.tmpdir";

    /** True once the driver may have loaded a library. A second copy beside it would crash the process. */
    private static boolean isInUse;

    private SqliteLibrary() {}

    /** Opens a connection, with the library that is unpacked by now, or else with the driver's own copy. */
    static SQLiteConnection connect(String url, Properties options) throws SQLException {
        synchronized (SqliteLibrary.class) {
            isInUse = true;
        }
        return JDBC.createConnection(url, options);
    }

    /**
     * Unpacks the library into {@code directory}, which is created with mode 0700, for this and later starts. Call this
     * before the first store is opened. Otherwise every start unpacks its own copy into the folder for temporary files,
     * and the copy stays there if the process is killed.
     *
     * <p>If the library cannot be unpacked here, or not safely because others can write to the directory, the driver
     * unpacks it in its own way. Does nothing once a database was opened, or if the system property {@code org.sqlite.lib.path} already names a
     * library.
     *
     * @throws StoreUnusableException when there is no library for this system, or the system does not load it
     */
    public static synchronized void unpackInto(Path directory) {
        if (isInUse || System.getProperty(LIBRARY_PATH) != null) {
            return;
        }
        if (!LibraryLoaderUtil.hasNativeLib(
                LibraryLoaderUtil.getNativeLibResourcePath(), LibraryLoaderUtil.getNativeLibName())) {
            loadInstalled();
            return;
        }
        try {
            Path library = unpack(directory);
            load(library);
            String parent = String.valueOf(library.getParent());
            System.setProperty(LIBRARY_NAME, String.valueOf(library.getFileName()));
            System.setProperty(LIBRARY_PATH, parent);
            if (System.getProperty(TEMPORARY_DIRECTORY) == null) {
                System.setProperty(TEMPORARY_DIRECTORY, parent);
            }
        } catch (IOException e) {
            Logger log =
                    LoggerFactory.getLogger(SqliteLibrary.class); // created only here, because only a failure needs it
            log.warn(
                    "Cannot keep SQLite's native library; a temporary copy is used: directory={} reason={}",
                    directory,
                    e.toString());
        }
    }

    /** Loads the library that the system has installed, which is also the driver's last resort. */
    private static void loadInstalled() {
        try {
            System.loadLibrary("sqlitejdbc");
        } catch (UnsatisfiedLinkError e) {
            throw new StoreUnusableException(
                    "This jar contains no SQLite for " + System.getProperty("os.name") + " on "
                            + System.getProperty("os.arch")
                            + ". To do: run the node on Linux or macOS, with a 64-bit Java for amd64 or arm64.",
                    e);
        }
    }

    /** Loads the library before the driver does, whose error would say only that it cannot open a connection. */
    private static void load(Path library) {
        try {
            System.load(library.toString());
        } catch (UnsatisfiedLinkError e) {
            throw new StoreUnusableException(
                    "SQLite's library cannot be loaded (" + e.getMessage() + "). To do: if the file system of "
                            + library.getParent()
                            + " is mounted noexec, mount it without, or use a directory elsewhere.",
                    e);
        }
    }

    /**
     * Returns the path of the unpacked library. An existing file is used only if no other user can write it and its
     * bytes equal those in the jar, because whoever can write the file or its directory can run code in this process.
     */
    static Path unpack(Path directory) throws IOException {
        FileAccess.createDirectories(directory);
        Path real = directory.toRealPath();
        String name = LibraryLoaderUtil.getNativeLibName();
        byte[] packed = packed(LibraryLoaderUtil.getNativeLibResourcePath() + "/" + name);
        Path library = real.resolve(SQLiteJDBCLoader.getVersion() + "-" + name);
        Path unfinished = Files.createTempFile(real, "unpacking-", null);
        try {
            UserPrincipal user = Files.getOwner(unfinished); // the effective user, which Java does not expose otherwise
            if (!isOnlyOf(user, real)) {
                throw new IOException(real + " is not this user's, or others can write it");
            }
            if (!isTrusted(library, user, packed)) {
                Files.write(unfinished, packed);
                Files.move(unfinished, library, StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            Files.deleteIfExists(unfinished);
        }
        return library;
    }

    private static byte[] packed(String resource) throws IOException {
        try (InputStream in = SQLiteJDBCLoader.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IOException("no native library for this system in the jar: " + resource);
            }
            return in.readAllBytes();
        }
    }

    /**
     * Returns whether an existing file can be used. Its content is compared too, because it may be incomplete after a
     * power failure.
     */
    private static boolean isTrusted(Path library, UserPrincipal user, byte[] packed) throws IOException {
        return Files.isRegularFile(library, LinkOption.NOFOLLOW_LINKS)
                && isOnlyOf(user, library)
                && Files.size(library) == packed.length
                && Arrays.equals(Files.readAllBytes(library), packed);
    }

    private static boolean isOnlyOf(UserPrincipal user, Path path) throws IOException {
        PosixFileAttributes attributes =
                Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        return attributes.owner().equals(user)
                && !attributes.permissions().contains(PosixFilePermission.GROUP_WRITE)
                && !attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE);
    }
}
