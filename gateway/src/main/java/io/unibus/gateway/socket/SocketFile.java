package io.unibus.gateway.socket;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.gateway.view.GatewayException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A listening Unix socket to which only its owner, and perhaps a group, can connect. It owns a thread that creates the file again
 * if it is deleted. Thread-safe; closed by its creator.
 */
public final class SocketFile implements AutoCloseable {
    /** The directory of a socket, which may have been deleted with it. */
    public interface Directory {
        void restore() throws IOException;
    }

    private static final long CHECK_MILLIS = 500;

    private final Path path;
    private final Optional<String> group;
    private final Directory directory;
    private final CountDownLatch closed = new CountDownLatch(1);

    @GuardedBy("this")
    private SocketBinding binding;

    private SocketFile(Path path, Optional<String> group, Directory directory, SocketBinding binding) {
        this.path = path;
        this.group = group;
        this.directory = directory;
        this.binding = binding;
    }

    /**
     * Creates the socket in a directory that somebody else looks after.
     *
     * @throws java.net.BindException when another process listens there, and has not allowed its replacement
     */
    public static SocketFile bind(Path path, Optional<String> group) throws IOException {
        return bind(path, group, () -> {});
    }

    /** Creates the socket in a directory that can be restored. */
    public static SocketFile bind(Path path, Optional<String> group, Directory directory) throws IOException {
        SocketFile socket = new SocketFile(path, group, directory, SocketBinding.create(path, group));
        DaemonThreads.start("gateway-socket", socket::watch);
        return socket;
    }

    private void watch() {
        try {
            long misses = 0;
            while (!closed.await(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                misses = Files.notExists(path, LinkOption.NOFOLLOW_LINKS) ? misses + 1 : 0;
                if (misses > 1) { // at the first, somebody may be about to replace it, or to remove its directory
                    restore(misses == 2 ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void restore(System.Logger.Level levelOfFailure) {
        if (closed.getCount() == 0) {
            return;
        }
        try {
            directory.restore();
            SocketBinding deleted = binding;
            binding = SocketBinding.create(path, group);
            deleted.close();
            binding.allowReplacement(); // a script may have deleted it for the next gateway
            GatewayException.LOG.log(System.Logger.Level.INFO, "the socket {0} was deleted, and is back", path);
        } catch (IOException e) {
            GatewayException.LOG.log(
                    levelOfFailure,
                    "the socket {0} was deleted, so no further program can connect: restore its directory ({1})",
                    path,
                    e.getMessage());
        }
    }

    SocketChannel accept() throws IOException {
        while (true) {
            try {
                return binding().accept();
            } catch (ClosedChannelException e) {
                if (closed.getCount() == 0 || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private synchronized SocketBinding binding() {
        return binding;
    }

    /** Lets the next gateway take the path. Until then programs can still connect, if the file system keeps a socket's mode. */
    public synchronized void allowReplacement() {
        if (!binding.allowReplacement()) {
            close();
        }
    }

    /** Removes the file while it is still this gateway's, and stops listening. */
    @Override
    public synchronized void close() {
        closed.countDown();
        binding.close();
    }
}
