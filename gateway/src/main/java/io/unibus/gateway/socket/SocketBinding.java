package io.unibus.gateway.socket;

import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.internal.disk.FileAccess;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A listening channel and the file that was created for it, which others may delete or replace. Closed by its creator.
 *
 * <p>The sticky bit together with the owner's execute bit, which no umask gives a socket, tells the next gateway that it may replace the file.
 */
final class SocketBinding implements AutoCloseable {
    /** The longest path that all systems take. */
    private static final int MAX_PATH_BYTES = 100;

    private static final int BACKLOG = 512;
    private static final int TYPE_BITS = 0xF000;
    private static final int SOCKET_TYPE = 0xC000;
    private static final int STICKY_BIT = 0x200;
    private static final int REPLACEABLE_BITS = STICKY_BIT | 0x40;

    private final Path path;
    private final Object fileKey;
    private final ServerSocketChannel channel;

    private SocketBinding(Path path, Object fileKey, ServerSocketChannel channel) {
        this.path = path;
        this.fileKey = fileKey;
        this.channel = channel;
    }

    /**
     * Creates the socket.
     *
     * @throws BindException when another process listens there, and has not allowed its replacement
     */
    static SocketBinding create(Path path, Optional<String> group) throws IOException {
        // The socket gets its mode in a private directory, so that nobody can connect before that.
        Path hidden = path.resolveSibling("." + Integer.toHexString(new SecureRandom().nextInt() | Integer.MIN_VALUE));
        Path draft = hidden.resolve("s");
        if (Stream.of(path, draft)
                .anyMatch(one -> one.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES)) {
            throw new IOException("its path is too long for a socket: choose one of at most 88 bytes");
        }
        removeReplaceable(path);
        FileAccess.createDirectory(hidden);
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.bind(UnixDomainSocketAddress.of(draft), BACKLOG);
            if (group.isPresent()) {
                giveTo(group.get(), draft);
            }
            Files.setPosixFilePermissions(
                    draft, PosixFilePermissions.fromString(group.isPresent() ? "rw-rw----" : "rw-------"));
            addToMode(draft, STICKY_BIT); // systemd-tmpfiles spares such a file
            Object key = keyOf(draft);
            return new SocketBinding(Files.move(draft, path), key, channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        } finally {
            Files.deleteIfExists(draft);
            Files.delete(hidden);
        }
    }

    private static void giveTo(String group, Path socket) throws IOException {
        try {
            Files.setAttribute(
                    socket,
                    "posix:group",
                    socket.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(group));
        } catch (IOException e) {
            throw new IOException(
                    "it cannot be given to the group " + group + ": name a group of this user, as `id` lists them", e);
        }
    }

    private static void removeReplaceable(Path path) throws IOException {
        try {
            int mode = modeOf(path);
            if ((mode & TYPE_BITS) != SOCKET_TYPE) {
                throw new IOException("it exists and is no socket: choose another path");
            }
            if ((mode & REPLACEABLE_BITS) != REPLACEABLE_BITS && hasListener(path)) {
                throw new BindException("another process listens there: stop it, or choose another path");
            }
            Files.delete(path);
        } catch (IOException e) {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) { // its gateway may remove it at any moment
                throw e;
            }
        }
    }

    private static boolean hasListener(Path path) throws IOException {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(path));
            return true;
        } catch (ConnectException e) {
            return false;
        }
    }

    private static int modeOf(Path file) throws IOException {
        return (int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    }

    private static Object keyOf(Path file) throws IOException {
        return Files.getAttribute(file, "fileKey", LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns false if the file system does not keep these bits. */
    private static boolean addToMode(Path file, int bits) {
        try {
            Files.setAttribute(file, "unix:mode", (modeOf(file) & ~TYPE_BITS) | bits);
            return (modeOf(file) & bits) == bits;
        } catch (IOException e) {
            return false;
        }
    }

    SocketChannel accept() throws IOException {
        return channel.accept();
    }

    /** Lets the next gateway replace the file, and returns false if the file cannot show that. */
    boolean allowReplacement() {
        return !ownsFile() || addToMode(path, REPLACEABLE_BITS);
    }

    /** Returns whether the path still leads here. No other file can get the same key while the channel is open. */
    private boolean ownsFile() {
        try {
            return channel.isOpen() && keyOf(path).equals(fileKey);
        } catch (IOException e) {
            return false;
        }
    }

    /** Removes the file unless it is another one by now, and stops listening. */
    @Override
    public void close() {
        try (channel) {
            if (ownsFile()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            GatewayException.LOG.log(System.Logger.Level.WARNING, "cannot remove the socket: {0}", e.getMessage());
        }
    }
}
