package io.unibus.cli.terminal;

import io.unibus.gateway.thread.DaemonThreads;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import jdk.nio.Channels;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the reader of standard output has ended, without writing to it. Works where standard output is a pipe that this
 * process may open again through {@code /proc}; elsewhere only the next write tells. Closed by its creator.
 */
public final class PipeWatcher implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PipeWatcher.class);
    /** Not {@code /dev/fd/1}: on macOS, that duplicates the descriptor, and both would become non-blocking. */
    private static final String OUTPUT = "/proc/self/fd/1";

    private final Runnable onReaderEnd;
    private final Thread thread = DaemonThreads.named("pipe-watcher").newThread(this::watch);

    /** @param onReaderEnd called at most once, on the watcher's thread */
    public PipeWatcher(Runnable onReaderEnd) {
        this.onReaderEnd = onReaderEnd;
    }

    public void start() {
        if (StandardOutput.isPipe()) {
            thread.start(); // a daemon: opening a named pipe blocks while it has no reader
        }
    }

    /** Waits for the writing end to become ready for reading, which is how a selector reports the error of a broken pipe. */
    private void watch() {
        // A selector needs non-blocking mode, which must not apply to the descriptor that is written to.
        try (FileOutputStream pipe = new FileOutputStream(OUTPUT, true);
                SelectableChannel channel = Channels.readWriteSelectableChannel(pipe.getFD(), new KeepOpen());
                Selector selector = Selector.open()) {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            while (!Thread.currentThread().isInterrupted()) {
                if (selector.select() > 0) {
                    onReaderEnd.run();
                    return;
                }
            }
        } catch (IOException e) {
            log.debug("standard output cannot be watched; its end is noticed at the next write", e);
        }
    }

    /** Leaves the descriptor to the stream that has opened it. */
    private static final class KeepOpen implements Channels.SelectableChannelCloser {
        @Override
        public void implCloseChannel(SelectableChannel channel) {}

        @Override
        public void implReleaseChannel(SelectableChannel channel) {}
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
