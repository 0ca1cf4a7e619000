package io.unibus.cli.call;

import io.unibus.cli.options.ContentJson;
import io.unibus.cli.terminal.PipeWatcher;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.CallException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OutputPart;
import io.unibus.gateway.json.JsonMap;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Prints the live output of a job, and tells of its gaps and restarts. Used once. */
public final class OutputFollower {
    private static final Duration ROUND = Duration.ofHours(1);

    private final ReplyPrinter printer = ReplyPrinter.toStandardOutput();
    private final AtomicBoolean isUnread = new AtomicBoolean();
    private final PrintWriter err;
    private final boolean asJson;

    public OutputFollower(PrintWriter err, boolean asJson) {
        this.err = err;
        this.asJson = asJson;
    }

    /** Prints until the job has ended. Returns false if standard output was closed before. */
    public boolean follow(JobHandle job, @Nullable Duration timeout) throws TimeoutException {
        long start = System.nanoTime();
        try (LiveOutput output = job.output();
                PipeWatcher pipe = new PipeWatcher(() -> stop(output))) {
            pipe.start();
            while (true) {
                Duration left = timeout == null ? ROUND : timeout.minusNanos(System.nanoTime() - start);
                if (left.toMillis() <= 0) {
                    throw new TimeoutException();
                }
                if (!printNext(output, left)) {
                    return !isUnread.get();
                }
            }
        } finally {
            printer.finish();
        }
    }

    private void stop(LiveOutput output) {
        isUnread.set(true);
        output.close();
    }

    /** Returns whether more may come. */
    private boolean printNext(LiveOutput output, Duration limit) {
        try {
            Optional<OutputPart> part = output.next(limit);
            if (part.isPresent() && !print(part.get())) {
                stop(output);
            }
            return part.isPresent();
        } catch (CallException e) {
            if (!e.code().equals(CallException.DEADLINE)) {
                throw e;
            }
            return true;
        }
    }

    private boolean print(OutputPart part) {
        if (part.restarted()) {
            mark("the output has restarted in attempt " + part.attempt() + ": what follows replaces all before it");
        }
        if (part.gap()) {
            mark("some output is missing here, since the worker no longer had it");
        }
        byte[] bytes = asJson ? lineOf(part) : part.content().bytes();
        return printer.print(bytes, bytes.length);
    }

    private void mark(String notice) {
        printer.finish();
        err.println("unibus: " + notice);
        err.flush();
    }

    private static byte[] lineOf(OutputPart part) {
        JsonMap view = ContentJson.of(part.content())
                .with("attempt", part.attempt())
                .with("restarted", part.restarted())
                .with("gap", part.gap());
        return (PrintableText.ofJson(view.toBytes()) + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
