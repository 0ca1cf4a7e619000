package io.unibus.cli.gateway;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.gateway.socket.SocketFile;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import java.util.Set;

/** A directory of this user for a socket, so that no other user can take the place of a gateway that was killed. It is deleted at the exit. */
record TemporaryDirectory(Path path, UserPrincipal owner, Set<PosixFilePermission> mode)
        implements SocketFile.Directory {
    /** The longest path of a directory that leaves space for a temporary directory with a socket. */
    private static final int MAX_PARENT_BYTES = 60;

    static TemporaryDirectory create(boolean admitsGroup) {
        Set<PosixFilePermission> mode = PosixFilePermissions.fromString(admitsGroup ? "rwx--x--x" : "rwx------");
        try {
            Path path = Files.createTempDirectory(parent(admitsGroup), "unibus-");
            path.toFile().deleteOnExit();
            Files.setPosixFilePermissions(path, mode);
            return new TemporaryDirectory(path, Files.getOwner(path), mode);
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "cannot create " + e.getMessage() + " for the socket: give --socket FILE",
                    e);
        }
    }

    /** Returns {@code TMPDIR} if a socket can be made below it, and otherwise Java's temporary directory. */
    private static Path parent(boolean admitsGroup) {
        return Optional.ofNullable(System.getenv("TMPDIR"))
                .filter(name -> !admitsGroup) // often only its owner may enter it
                .filter(name -> name.getBytes(StandardCharsets.UTF_8).length <= MAX_PARENT_BYTES)
                .map(File::new)
                .filter(directory -> directory.isAbsolute() && directory.isDirectory() && directory.canWrite())
                .map(File::toPath)
                .orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
    }

    Path socket() {
        return path.resolve("socket");
    }

    @Override
    public void restore() throws IOException {
        if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(path, PosixFilePermissions.asFileAttribute(mode));
            Files.setPosixFilePermissions(path, mode); // whatever the umask is
        } else if (!Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
            throw new IOException(path + " now belongs to another user");
        }
    }
}
