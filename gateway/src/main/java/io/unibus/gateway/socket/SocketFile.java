package io.unibus.gateway.socket;

import io.unibus.gateway.view.GatewayException;
import java.io.IOException;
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

/** A listening Unix socket to which only its owner, and perhaps a group, can connect. Thread-safe; closed by its creator. */
public final class SocketFile implements AutoCloseable {
    /** The longest path that all systems take. */
    private static final int MAX_PATH_BYTES = 100;

    private static final int BACKLOG = 512;
    private static final int TYPE_BITS = 0xF000;
    private static final int SOCKET_TYPE = 0xC000;

    private final Path path;
    private final ServerSocketChannel channel;

    private SocketFile(Path path, ServerSocketChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    /** Creates the socket. It replaces only a socket at which nobody listens. */
    public static SocketFile bind(Path path, Optional<String> group) throws IOException {
        // The socket gets its mode in a private directory, so that nobody can connect before that.
        Path hidden = path.resolveSibling("." + Integer.toHexString(new SecureRandom().nextInt() | Integer.MIN_VALUE));
        Path draft = hidden.resolve("s");
        if (Stream.of(path, draft)
                .anyMatch(one -> one.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES)) {
            throw new IOException("its path is too long for a socket: choose one of at most 88 bytes");
        }
        removeStale(path);
        Files.createDirectory(
                hidden, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.bind(UnixDomainSocketAddress.of(draft), BACKLOG);
            if (group.isPresent()) {
                giveTo(group.get(), draft);
            }
            Files.setPosixFilePermissions(
                    draft, PosixFilePermissions.fromString(group.isPresent() ? "rw-rw----" : "rw-------"));
            return new SocketFile(Files.move(draft, path), channel);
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

    private static void removeStale(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (((int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS) & TYPE_BITS) != SOCKET_TYPE) {
            throw new IOException("it exists and is no socket: choose another path");
        }
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(path));
        } catch (ConnectException e) {
            Files.delete(path);
            return;
        }
        throw new IOException("another process listens there: stop it, or choose another path");
    }

    SocketChannel accept() throws IOException {
        return channel.accept();
    }

    /** Removes the file while it is still this gateway's, and stops listening. */
    @Override
    public synchronized void close() {
        if (channel.isOpen()) {
            try (channel) {
                Files.deleteIfExists(path);
            } catch (IOException e) {
                GatewayException.LOG.log(System.Logger.Level.WARNING, "cannot remove the socket: {0}", e.getMessage());
            }
        }
    }
}
