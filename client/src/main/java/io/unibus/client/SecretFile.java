package io.unibus.client;

import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.FileAccess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** The access rules for files that hold a secret, and ways to read and write them. Symbolic links are followed. */
public final class SecretFile {
    private static final Set<PosixFilePermission> OWNERS = PosixFilePermissions.fromString("rwx------");
    private static final int ATTEMPTS = 3;
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

    private SecretFile() {}

    /**
     * Returns whether only users whom the owner trusts can read or replace the file. It must be accessible to its owner
     * alone; a file of root may also be readable by a group, as orchestrators mount secrets (the rule of PostgreSQL).
     * On Windows, its access control list may also admit this user, the system and the administrators.
     *
     * @param user the user id of the reader
     */
    public static boolean isPrivate(Path file, long user) throws IOException {
        if (!FileAccess.hasModes(file)) {
            return !FileAccess.isListedForOthers(file);
        }
        Set<PosixFilePermission> others = EnumSet.copyOf(Files.getPosixFilePermissions(file));
        boolean ownerWrites = others.contains(PosixFilePermission.OWNER_WRITE);
        others.removeAll(OWNERS);
        boolean isGivenByRoot = ownerOf(file) == 0 && (user != 0 || !ownerWrites);
        return others.isEmpty() || (isGivenByRoot && others.equals(Set.of(PosixFilePermission.GROUP_READ)));
    }

    /**
     * Creates or replaces a file that only this user can read, and creates its missing directories. A reader sees the old or the new
     * content, and the new one survives a loss of power. A symbolic link of that name is itself replaced.
     */
    public static void replace(Path file, byte[] content) throws IOException {
        DurableFiles.createParents(file);
        DurableFiles.replacePrivate(file, content);
    }

    /** Returns the user id of a file's owner. It throws {@link UnsupportedOperationException} on Windows, which has no such ids. */
    public static long ownerOf(Path file) throws IOException {
        return ((Number) Files.getAttribute(file, "unix:uid")).longValue();
    }

    /** A check of the file, such as {@link #isPrivate}. */
    public interface AccessCheck {
        /** Throws an exception of its own when the file may not be used. */
        void run() throws IOException;
    }

    /**
     * Checks a file and reads it as {@link #read} does. What was checked is what was read, even if somebody replaces files
     * meanwhile: renaming or changing a file sets the time of its last status change.
     *
     * @throws IOException also when the file was replaced in each of {@value #ATTEMPTS} attempts
     */
    public static byte[] read(Path file, int mostBytes, AccessCheck check) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Map<String, Object> before = identity(file);
            check.run();
            byte[] content = read(file, mostBytes);
            if (identity(file).equals(before)) {
                return content;
            }
            Arrays.fill(content, (byte) 0);
        }
        throw new IOException("it is replaced again and again");
    }

    private static Map<String, Object> identity(Path file) throws IOException {
        boolean isUnix = file.getFileSystem().supportedFileAttributeViews().contains("unix");
        return Files.readAttributes(file, isUnix ? "unix:dev,ino,ctime" : "creationTime,lastModifiedTime,size");
    }

    /**
     * Reads a file, without a leading byte order mark.
     *
     * @param mostBytes the maximum size; of a longer file, one more byte is returned
     * @throws IOException when it cannot be read, or is a pipe or device, which might never end
     */
    public static byte[] read(Path file, int mostBytes) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException("it is no regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(mostBytes + 1);
            if (!Arrays.equals(Arrays.copyOf(content, BYTE_ORDER_MARK.length), BYTE_ORDER_MARK)) {
                return content;
            }
            byte[] text = Arrays.copyOfRange(content, BYTE_ORDER_MARK.length, content.length);
            Arrays.fill(content, (byte) 0);
            return text;
        }
    }
}
