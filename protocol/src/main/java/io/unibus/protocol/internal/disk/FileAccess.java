package io.unibus.protocol.internal.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Set;

/** Keeps other users from files and directories: by modes where the file system has them, and else by access control lists. */
public final class FileAccess {
    private FileAccess() {}

    public static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static boolean hasList(Path path) {
        return !hasModes(path)
                && path.getFileSystem().supportedFileAttributeViews().contains("acl");
    }

    /** Returns the attributes of a new private file. Call {@link #dropInherited} before writing to it. */
    public static FileAttribute<?>[] ofPrivateFile(Path file) throws IOException {
        return privateAttributes(file, false);
    }

    /** Returns the attributes that give a new file the access rules of another, if that exists. */
    public static FileAttribute<?>[] like(Path file) throws IOException {
        if (Files.exists(file) && hasModes(file)) {
            return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(Files.getPosixFilePermissions(file))};
        }
        return Files.exists(file) && hasList(file) && Files.getFileStore(file).supportsFileAttributeView("acl")
                ? new FileAttribute<?>[] {AccessList.read(file)}
                : new FileAttribute<?>[0];
    }

    /** Creates an empty private file. It fails if the name is taken, also by a symbolic link. */
    public static void createFile(Path file) throws IOException {
        dropInherited(Files.createFile(file, ofPrivateFile(file)));
    }

    /** Creates a private file in place of one that a killed process may have left, and opens it for writing. It follows no link. */
    public static FileChannel openDraft(Path file) throws IOException {
        Files.deleteIfExists(file);
        FileChannel channel = FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), ofPrivateFile(file));
        try {
            dropInherited(file);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Creates an empty private file with a random name. */
    public static Path createTempFile(Path directory, String prefix, String suffix) throws IOException {
        Path file = Files.createTempFile(directory, prefix, suffix, ofPrivateFile(directory));
        dropInherited(file);
        return file;
    }

    /** Creates a private directory, whose parent must exist. */
    public static void createDirectory(Path directory) throws IOException {
        dropInherited(Files.createDirectory(directory, privateAttributes(directory, true)));
    }

    /** Creates a private directory that is missing, with its parents. */
    public static void createDirectories(Path directory) throws IOException {
        dropInherited(Files.createDirectories(directory, privateAttributes(directory, true)));
    }

    /** Removes the entries that Windows may have added to the list of a new private file from that of its directory. */
    public static void dropInherited(Path path) throws IOException {
        if (isListedForOthers(path)) {
            AccessList list = AccessList.only(user(path), Files.isDirectory(path));
            Files.setAttribute(path, list.name(), list.value());
        }
    }

    /** Returns whether an access control list admits others than this user, the owner and the system. */
    public static boolean isListedForOthers(Path path) throws IOException {
        return hasList(path) && !AccessList.read(path).admitsOnly(List.of(user(path), Files.getOwner(path)));
    }

    /** Returns the command with which a user makes a file or directory private. */
    public static String restrictCommand(Path path) {
        boolean isDirectory = Files.isDirectory(path);
        return hasList(path)
                ? "icacls \"" + path + "\" /reset && icacls \"" + path + "\" /inheritance:r /grant:r \"" + userName()
                        + (isDirectory ? ":(OI)(CI)F\"" : ":F\"")
                : "chmod " + (isDirectory ? "700 " : "600 ") + path;
    }

    private static FileAttribute<?>[] privateAttributes(Path path, boolean isDirectory) throws IOException {
        if (hasModes(path)) {
            String mode = isDirectory ? "rwx------" : "rw-------";
            return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))};
        }
        return hasList(path)
                ? new FileAttribute<?>[] {AccessList.only(user(path), isDirectory)}
                : new FileAttribute<?>[0];
    }

    private static UserPrincipal user(Path path) throws IOException {
        return path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(userName());
    }

    /** Returns the account of this process. The property lacks the domain, and names the machine in a service. */
    private static String userName() {
        return ProcessHandle.current().info().user().orElseGet(() -> System.getProperty("user.name"));
    }
}
