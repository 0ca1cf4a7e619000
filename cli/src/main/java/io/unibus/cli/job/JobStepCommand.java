package io.unibus.cli.job;

import io.unibus.cli.call.AttemptMessage;
import io.unibus.cli.call.AttemptMessage.Kind;
import io.unibus.cli.call.OutputPipe;
import io.unibus.cli.call.ReplyPrinter;
import io.unibus.cli.program.ChildPrograms;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.UserLocale;
import io.unibus.client.CallException;
import io.unibus.client.job.JobRequest;
import java.io.IOException;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Parameters;

/** {@code unibus job step}: runs a command unless its job has stored that command's output. */
@Command(
        name = "step",
        description = {
            "Inside a job: run a command once, and store and print its output.",
            "",
            "A later attempt prints the stored output instead of running COMMAND. If COMMAND fails, nothing is stored or"
                    + " printed, and its exit code is passed on. The output has at most 896 KiB."
        },
        footer = {"", "Examples:", "  unibus job step draft -- ./ask-model.sh > draft.txt"})
final class JobStepCommand extends AttemptCommand implements IExitCodeGenerator {
    @Parameters(index = "0", paramLabel = "NAME", description = "A name that no other step or sleep of the job has.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments, after --.")
    private List<String> command = List.of();

    private int exitCode;

    @Override
    public void run() {
        AttemptMessage stored = ask(new AttemptMessage(Kind.FIND_STEP, name, ""));
        if (stored.kind() == Kind.NO_VALUE) {
            byte[] output = runCommand();
            if (exitCode != 0) {
                return;
            }
            stored = ask(new AttemptMessage(Kind.STORE_STEP, name, Duration.ZERO, output));
        }
        ReplyPrinter.printWhole(stored.value());
    }

    /** Returns the output, and notes the exit code. The processes belong to the attempt, so {@code serve} ends them with it. */
    private byte[] runCommand() {
        try (OutputPipe pipe = OutputPipe.open()) {
            ProcessBuilder builder = ChildPrograms.builder(command).inheritIO().redirectOutput(pipe.sink());
            UserLocale.restoreIn(builder.environment());
            Process process = builder.start();
            pipe.detach();
            byte[] output = Channels.newInputStream(pipe.source()).readNBytes(JobRequest.MAX_BYTES + 1);
            if (output.length > JobRequest.MAX_BYTES) {
                process.destroyForcibly();
                throw new CallException(
                        CallException.TOO_LARGE,
                        "the value of a step has at most " + JobRequest.MAX_BYTES
                                + " bytes: print a place to fetch it from");
            }
            exitCode = process.waitFor();
            return output;
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.UNEXPECTED, PrintableText.of("step " + name + " has failed: " + e.getMessage()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FatalException(ExitCode.UNEXPECTED, "the step was interrupted", e);
        }
    }

    @Override
    public int getExitCode() {
        return exitCode;
    }
}
