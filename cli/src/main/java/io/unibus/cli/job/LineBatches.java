package io.unibus.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.cli.peer.TextInput;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.json.LineInput;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads lines ahead within a limit of memory, and hands over those that have arrived. So a file makes large batches, and the line
 * of a slow writer does not wait for the next. Used by one thread, which closes it.
 */
final class LineBatches implements AutoCloseable {
    private static final int MAX_LINES = 1_000;
    private static final int MAX_BYTES = 2 << 20;

    /** A line that is not blank, with its number in the input. */
    @SuppressWarnings("ArrayRecordComponent") // handed on, never compared
    record NumberedLine(long number, byte[] bytes) {}

    @GuardedBy("this")
    private final List<NumberedLine> lines = new ArrayList<>();

    @GuardedBy("this")
    private int bytes;

    @GuardedBy("this")
    private boolean hasEnded;

    private volatile @Nullable FatalException failure =
            new FatalException(ExitCode.UNEXPECTED, "standard input was not read to its end");
    private @Nullable Thread reader;

    void start(InputStream input) {
        reader = DaemonThreads.start("job-lines", () -> read(input));
    }

    /**
     * Waits for more lines, and returns none at the end.
     *
     * @throws FatalException when the next line is too long or unreadable
     */
    synchronized List<NumberedLine> next() {
        try {
            while (lines.isEmpty() && !hasEnded) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FatalException(ExitCode.UNEXPECTED, "the wait for standard input was interrupted", e);
        }
        if (lines.isEmpty() && failure != null) {
            throw failure;
        }
        List<NumberedLine> batch = List.copyOf(lines);
        lines.clear();
        bytes = 0;
        notifyAll();
        return batch;
    }

    private void read(InputStream input) {
        long number = 1;
        try {
            LineInput text = new LineInput(TextInput.openLines(input), JobRequest.MAX_BYTES);
            Optional<LineInput.Line> line = text.nextText();
            for (; line.isPresent() && !line.get().isTooLong(); line = text.nextText(), number++) {
                String content = TextInput.textOf(line.get().bytes());
                if (!SavedText.strip(content).isEmpty()) {
                    add(new NumberedLine(number, content.getBytes(UTF_8)));
                }
            }
            failure = line.isEmpty()
                    ? null
                    : new FatalException(ExitCode.USAGE, "line " + number + " is too long; " + JobOptions.TOO_LONG);
        } catch (UnclearTextException e) {
            failure = new FatalException(ExitCode.USAGE, "line " + number + " of standard input: " + e.reason(), e);
        } catch (IOException e) {
            failure = JobOptions.unreadable(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            end();
        }
    }

    private synchronized void add(NumberedLine line) throws InterruptedException {
        while (lines.size() >= MAX_LINES || bytes >= MAX_BYTES) {
            wait();
        }
        lines.add(line);
        bytes += line.bytes().length;
        notifyAll();
    }

    private synchronized void end() {
        hasEnded = true;
        notifyAll();
    }

    @Override
    public void close() {
        if (reader != null) {
            reader.interrupt();
        }
    }
}
