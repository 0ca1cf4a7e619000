package io.unibus.cli.job;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.cli.job.LineBatches.NumberedLine;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ExitHook;
import io.unibus.cli.terminal.ExitWaits;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** Submits a job for each line of a stream. If it stops early, also at a signal, it says which lines were accepted. Used once. */
final class LineSubmitter {
    /** Leaves space for the digest of a line in a key of 256 characters. */
    static final int LONGEST_KEY = 200;

    private static final int DIGEST_BYTES = 16;

    private final JobQueue jobs;
    private final JobRequest template;
    private final Consumer<String> notices;
    private final ObjLongConsumer<JobHandle> receipts;
    private long duplicates;

    @GuardedBy("this")
    private long lastAccepted;

    /** The last line that the room may have. */
    @GuardedBy("this")
    private long lastSent;

    @GuardedBy("this")
    private boolean hasStopped;

    /** @param receipts gets each accepted job with the number of its line */
    LineSubmitter(JobQueue jobs, JobRequest template, Consumer<String> notices, ObjLongConsumer<JobHandle> receipts) {
        this.jobs = jobs;
        this.template = template;
        this.notices = notices;
        this.receipts = receipts;
    }

    void submit(InputStream input, BooleanSupplier isOutputLost) {
        try (LineBatches batches = new LineBatches()) {
            batches.start(input);
            long earlier = ExitHook.during(
                    () -> submitAll(batches, isOutputLost), () -> ExitWaits.print(() -> notices.accept(stop())));
            if (earlier > 0) {
                notices.accept("lines that belong to an earlier job, and made no new one: " + earlier);
            }
        } catch (RuntimeException e) {
            notices.accept(stop());
            throw e;
        }
    }

    /** Returns the number of lines that belong to an earlier job. */
    private long submitAll(LineBatches batches, BooleanSupplier isOutputLost) {
        for (List<NumberedLine> batch = batches.next(); !batch.isEmpty() && begin(batch); batch = batches.next()) {
            try {
                confirm(batch, jobs.submitAll(batch.stream().map(this::request).toList()), true);
            } catch (BulkSubmitException e) {
                confirm(batch, e.accepted(), !(e.reason() instanceof OutcomeUnknownException));
                throw e.reason();
            } catch (ProblemException | MalformedException e) {
                confirm(batch, List.of(), true);
                throw e;
            }
            if (isOutputLost.getAsBoolean()) {
                throw new FatalException(ExitCode.UNEXPECTED, "standard output takes no more ids");
            }
        }
        return duplicates;
    }

    /** Derives the key from the line's content. Its number would name another job once the input is edited or resumed. */
    private JobRequest request(NumberedLine line) {
        JobRequest request = template.bytes(MessageType.TEXT, line.bytes());
        return template.key()
                .map(key -> request.key(key + "/" + digest(line.bytes())))
                .orElse(request);
    }

    private static String digest(byte[] line) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(line), 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each Java platform has SHA-256", e);
        }
    }

    /** Notes that a batch is on its way, and returns false if it must not be sent. */
    private synchronized boolean begin(List<NumberedLine> batch) {
        lastSent = batch.get(batch.size() - 1).number();
        return !hasStopped;
    }

    private void confirm(List<NumberedLine> batch, List<JobHandle> accepted, boolean isCertain) {
        synchronized (this) {
            lastAccepted = accepted.isEmpty()
                    ? lastAccepted
                    : batch.get(accepted.size() - 1).number();
            lastSent = isCertain ? lastAccepted : lastSent;
        }
        for (int i = 0; i < accepted.size(); i++) {
            duplicates += accepted.get(i).isDuplicate() ? 1 : 0;
            receipts.accept(accepted.get(i), batch.get(i).number());
        }
    }

    /** Prevents further batches, and returns what has become of the lines. */
    private synchronized String stop() {
        hasStopped = true;
        String accepted = lastAccepted == 0 ? "" : "lines 1 to " + lastAccepted + " were accepted; ";
        String unknown = lastSent == lastAccepted
                ? ""
                : "lines " + (lastAccepted + 1) + " to " + lastSent + " may have been accepted; ";
        return accepted + unknown + "nothing was accepted from line " + (lastSent + 1) + " on";
    }
}
