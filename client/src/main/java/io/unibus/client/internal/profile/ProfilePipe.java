package io.unibus.client.internal.profile;

import io.unibus.client.internal.runtime.ElasticPool;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads a profile that another program writes into a pipe. */
final class ProfilePipe {
    /** {@code S_IFMT} and {@code S_IFIFO} of stat(2). */
    private static final int TYPE_BITS = 0xf000;

    private static final int PIPE_TYPE = 0x1000;

    private ProfilePipe() {}

    static boolean isPipe(Path file) {
        try {
            return ((int) Files.getAttribute(file, "unix:mode") & TYPE_BITS) == PIPE_TYPE;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Reads to the end. Nothing interrupts the opening of a pipe, so after a time-out a daemon thread waits on for the writer. */
    static byte[] read(Path pipe, Duration timeout) throws IOException {
        if (Files.getPosixFilePermissions(pipe).contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new IOException("other users can write into this pipe: create it with `mkfifo -m 600`");
        }
        FutureTask<byte[]> reading = new FutureTask<>(() -> {
            // The buffer hides FileInputStream.readNBytes, which seeks.
            try (InputStream in = new BufferedInputStream(new FileInputStream(pipe.toFile()))) {
                return in.readNBytes(ProfileLine.MAX_TEXT_BYTES + 1);
            }
        });
        Thread reader = ElasticPool.named("unibus-profile-pipe").newThread(reading);
        reader.setDaemon(true);
        reader.start();
        try {
            byte[] content = reading.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (content.length == 0) {
                throw new IOException("the pipe is empty: its writer has failed, or it was read before");
            }
            return content;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } catch (TimeoutException e) {
            throw new IOException("no program has written and closed the pipe within " + timeout.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the wait for the pipe was interrupted", e);
        }
    }
}
