package io.unibus.cli.call;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus job submit}: stores a job, and may wait for its result. */
@Command(
        name = "submit",
        description = {
            "Store a job, and print its id. No worker needs to be present.",
            "",
            "The body is TEXT, or else standard input, of at most 896 KiB. Each member of the room can read it."
        },
        footer = {
            "",
            "Examples:",
            "  unibus job submit --identity alice.seed queue build main",
            "  unibus job submit queue ocr --key page-12 --wait < page.png"
        })
final class JobSubmitCommand extends BusRoomCommand {
    @Parameters(index = "1", paramLabel = "SERVICE", description = "The service whose workers do the job.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String service;

    @Parameters(
            index = "2..*",
            arity = "0..*",
            paramLabel = "TEXT",
            description = "The body; words are joined by a space.")
    private List<String> words = List.of();

    @Option(names = "--wait", description = "Wait for the result, and print it instead of the id.")
    private boolean wait;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToTimeout.class,
            description = "With --wait: give up the wait after this long, with exit code 75. The job stays.")
    private @Nullable Duration timeout;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "If you have submitted a job with this key, take that one instead.")
    private @Nullable String key;

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToHistoryAge.class,
            description = "How long its worker may be silent before another takes the job. Default: 60s.")
    private @Nullable Duration lease;

    @Option(
            names = "--attempts",
            paramLabel = "N",
            converter = ArgumentConverters.ToCount.class,
            description = "How many workers may be lost with the job before it fails. Default: 5.")
    private @Nullable Long attempts;

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        if (timeout != null && !wait) {
            throw new ParameterException(spec.commandLine(), "--timeout limits --wait: give that too");
        }
        JobRequest request = withBody(options());
        inRoom(identity, notices(), (bus, room) -> {
            JobHandle job = room.jobs().submit(request);
            if (wait) {
                byte[] result = await(job).bytes();
                ReplyPrinter printer = ReplyPrinter.toStandardOutput();
                boolean unused = printer.print(result, result.length); // Main reports a lost output
                printer.finish();
            } else {
                out().println(job.id());
            }
        });
    }

    private JobRequest options() {
        JobRequest request = JobRequest.to(service);
        request = key == null ? request : request.key(key);
        request = lease == null ? request : request.lease(lease);
        return attempts == null ? request : request.attempts((int) Math.min(attempts, Integer.MAX_VALUE));
    }

    private JobRequest withBody(JobRequest request) {
        if (!words.isEmpty()) {
            return request.text(String.join(" ", words));
        }
        try {
            byte[] body = StandardInput.open(err()).readNBytes(JobRequest.MAX_BYTES + 1);
            if (body.length > JobRequest.MAX_BYTES) {
                throw new FatalException(
                        ExitCode.USAGE,
                        "a job has at most " + JobRequest.MAX_BYTES
                                + " bytes: submit a place to fetch them from, or use `unibus call`");
            }
            return request.bytes(MessageType.BYTES, body);
        } catch (IOException e) {
            throw new FatalException(ExitCode.UNEXPECTED, "cannot read standard input: " + e.getMessage(), e);
        }
    }

    private JobResult await(JobHandle job) {
        err().println("waiting for job " + job.id());
        err().flush();
        CompletableFuture<JobResult> result = job.result().copy();
        try {
            return (timeout == null ? result : result.orTimeout(timeout.toSeconds(), TimeUnit.SECONDS)).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new FatalException(
                        ExitCode.TRY_AGAIN,
                        "--timeout has passed; job " + job.id() + " stays, and `unibus job list` shows its state",
                        e);
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
