package io.unibus.cli.peer;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.CallException;
import io.unibus.client.call.BusOperation;
import io.unibus.client.call.OperationHook;
import io.unibus.client.call.RefusedCall;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobSleepException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Subject;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Appends a line of JSON to a file for each call or job that starts, ends or is refused. It opens the file for each line, so that
 * the file can be rotated. No call or job starts without its line. Thread-safe.
 */
public final class AccessLog implements OperationHook {
    /** A caller can ask for a service of any name. */
    private static final int MAX_NAME_LENGTH = 256;

    private static final long PAUSE_MILLIS = 1_000;

    private final Path file;
    private final Consumer<String> operator;

    @GuardedBy("this")
    private boolean isFailing;

    /** True if the file ends in a part of a line. */
    @GuardedBy("this")
    private boolean isTorn;

    private AccessLog(Path file, Consumer<String> operator) {
        this.file = file;
        this.operator = operator;
    }

    /** @throws FatalException when the file cannot be written */
    public static AccessLog open(Path file, Consumer<String> operator) {
        AccessLog log = new AccessLog(file, operator);
        try {
            log.append("");
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    describe(e) + ": give --access-log a file that you may write, in a directory that exists",
                    e);
        }
        return log;
    }

    @Override
    public EndListener begin(BusOperation operation) {
        while (!write(operation, "started", json -> {})) {
            if (operation.jobId().isEmpty() || !pause()) {
                throw new CallException(
                        CallException.FAILED,
                        "the service cannot write its access log, so it has started nothing: tell its operator");
            }
        }
        long start = System.nanoTime();
        return failure -> write(
                operation,
                failure.map(AccessLog::outcomeOf).orElse("ok"),
                json -> json.field("duration_ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)));
    }

    /** Holds a job back, since a failure would use up its attempts. Returns false once its attempt is stopped. */
    private static boolean pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    public void refused(Subject room, RefusedCall call) {
        String service = call.service().substring(0, Math.min(call.service().length(), MAX_NAME_LENGTH));
        write(room, service, call.caller(), call.code(), json -> json.field("refused", true));
    }

    private static String outcomeOf(Throwable failure) {
        if (failure instanceof JobSleepException) {
            return "sleeping";
        }
        if (failure instanceof JobFailureException job) {
            return job.code();
        }
        if (failure instanceof InterruptedException) {
            return CallException.CANCELLED;
        }
        return (failure instanceof IOException ? failure.getCause() : failure) instanceof CallException call
                ? call.code()
                : CallException.FAILED;
    }

    /** Returns false if an incoming operation has got no line. */
    @CanIgnoreReturnValue
    private boolean write(BusOperation operation, String outcome, Consumer<JsonWriter> more) {
        return operation
                .peer()
                .map(caller -> write(operation.room(), operation.service(), caller, outcome, more.andThen(json -> {
                    operation.jobId().ifPresent(id -> json.field("job", id));
                    operation.attempt().ifPresent(attempt -> json.field("attempt", attempt));
                })))
                .orElse(true);
    }

    @CanIgnoreReturnValue
    private synchronized boolean write(
            Subject room, String service, Endpoint caller, String outcome, Consumer<JsonWriter> more) {
        byte[] line = JsonWriter.object(json -> {
            json.field("time", Instant.now().truncatedTo(ChronoUnit.MILLIS));
            json.field("room", room.value());
            json.field("service", service);
            json.field("caller", caller.nkey());
            json.field("outcome", outcome);
            more.accept(json);
        });
        long length = file.toFile().length();
        try {
            append((isTorn && length > 0 ? "\n" : "") + PrintableText.ofJson(line) + "\n");
            isFailing = false;
            isTorn = false;
        } catch (IOException e) {
            if (!isFailing) {
                operator.accept(describe(e) + ": new calls fail, and jobs wait, until it can be written again");
            }
            isFailing = true;
            isTorn |= file.toFile().length() > length;
        }
        return !isFailing;
    }

    /** Uses no channel, which the interrupt of a cancelled handler would close. */
    private void append(String text) throws IOException {
        try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static String describe(IOException failure) {
        return "cannot write the access log: " + failure.getMessage();
    }
}
