package io.unibus.cli.call;

import io.unibus.gateway.thread.DaemonThreads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the output of a command, which a filter may still write after the command has exited. Ends the command's processes
 * once both are over, even while the caller takes nothing. Used once.
 */
final class CommandOutput {
    private static final Logger log = LoggerFactory.getLogger(CommandOutput.class);
    private static final int PIECE_BYTES = 64 * 1024;
    private static final Duration POLL = Duration.ofMillis(50);

    private final ProcessTree tree;
    private final ReadableByteChannel pipe;
    private final Duration timeout;
    private final Runnable beforeEnd;
    private final BlockingQueue<ByteBuffer> pieces = new ArrayBlockingQueue<>(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isAwaitingOutput;
    private volatile boolean isComplete;

    /** @param timeout limits the sum of all waits for output after the exit; waits for the caller do not count */
    CommandOutput(ProcessTree tree, ReadableByteChannel pipe, Duration timeout, Runnable beforeEnd) {
        this.beforeEnd = beforeEnd;
        this.tree = tree;
        this.pipe = pipe;
        this.timeout = timeout;
    }

    /** Copies the output, and returns whether all of its writers have closed it by themselves. */
    boolean copyTo(OutputStream reply) throws IOException, InterruptedException {
        Thread reader = DaemonThreads.start("serve-output", this::read);
        Thread watcher = DaemonThreads.start("serve-exit", this::endAfterExit);
        try {
            for (ByteBuffer piece = pieces.take(); piece.hasRemaining(); piece = pieces.take()) {
                reply.write(piece.array(), piece.arrayOffset(), piece.limit());
                reply.flush();
            }
            return isComplete;
        } finally {
            reader.interrupt();
            watcher.interrupt();
        }
    }

    /** Hands over the pieces of the output, and an empty one at its end. */
    private void read() {
        try {
            for (ByteBuffer piece = nextPiece(); piece.hasRemaining(); piece = nextPiece()) {
                pieces.put(piece);
            }
            ended.countDown();
            pieces.put(ByteBuffer.allocate(0));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private ByteBuffer nextPiece() {
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        isAwaitingOutput = true;
        try {
            isComplete = pipe.read(piece) < 0 && !tree.isEnding();
        } catch (IOException e) {
            log.debug("the output of a command is not read to its end", e);
        }
        isAwaitingOutput = false;
        return piece.flip();
    }

    private void endAfterExit() {
        try {
            tree.command().waitFor();
            long polls = timeout.dividedBy(POLL);
            while (polls > 0 && !ended.await(POLL.toMillis(), TimeUnit.MILLISECONDS)) {
                polls -= isAwaitingOutput ? 1 : 0;
            }
            beforeEnd.run();
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
            tree.end();
            pipe.close(); // a writer may have escaped the tree
        } catch (IOException e) {
            log.debug("the output of a command cannot be closed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
