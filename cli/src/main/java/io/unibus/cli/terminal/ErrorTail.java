package io.unibus.cli.terminal;

import io.unibus.gateway.thread.DaemonThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the standard error of a command to that of this process, and keeps its end. Closing the pipe ends its thread. */
public final class ErrorTail {
    private static final Logger log = LoggerFactory.getLogger(ErrorTail.class);
    private static final int KEPT_BYTES = 1_500;

    /** A background process may keep the pipe open. */
    private static final long END_MILLIS = 2_000;

    private volatile byte[] tail = new byte[0];
    private @Nullable Thread copier;

    public void follow(ReadableByteChannel pipe) {
        copier = DaemonThreads.start("serve-errors", () -> copy(pipe));
    }

    private void copy(ReadableByteChannel pipe) {
        ByteBuffer buffer = ByteBuffer.allocate(16 * 1024);
        byte[] kept = new byte[0];
        try {
            while (pipe.read(buffer.clear().put(kept)) >= 0) {
                int end = buffer.position();
                System.err.write(buffer.array(), kept.length, end - kept.length);
                kept = Arrays.copyOfRange(buffer.array(), Math.max(0, end - KEPT_BYTES), end);
                tail = kept;
            }
        } catch (IOException e) {
            log.debug("the standard error of a command is not read to its end", e);
        }
    }

    /** Returns the last lines after a line break, or an empty text if there are none. */
    public String awaitLines() throws InterruptedException {
        if (copier != null) {
            copier.join(END_MILLIS);
        }
        return ("\n" + new String(tail, StandardCharsets.UTF_8)).stripTrailing();
    }
}
