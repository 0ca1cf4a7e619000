package io.unibus.cli.job;

import io.unibus.cli.attempt.AttemptMessage;
import io.unibus.cli.attempt.AttemptMessage.Kind;
import io.unibus.cli.call.AttemptSocket;
import io.unibus.cli.call.OutputPipe;
import io.unibus.cli.call.ReplyPrinter;
import io.unibus.cli.program.ChildPrograms;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.UserLocale;
import io.unibus.client.CallException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus job step}: runs a command unless its job has stored that command's output. */
@Command(
        name = "step",
        description = {
            "Inside a job: run a command once, and store and print its output.",
            "",
            "A later attempt prints the stored output instead of running COMMAND. If COMMAND fails, nothing is stored or"
                    + " printed, and its exit code is passed on. The output has at most 16 MiB."
        },
        footer = {"", "Examples:", "  unibus job step draft -- ./ask-model.sh > draft.txt"})
final class JobStepCommand extends AttemptCommand implements IExitCodeGenerator {
    /** Begins the code of a failed command, and is followed by its exit code. */
    private static final String EXIT = "exit-";

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the step. Each further use is a new step.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments, after --.")
    private List<String> command = List.of();

    @Option(
            names = "--keep-failure",
            description =
                    "If COMMAND fails, store its exit code. Later runs of the script get it without running COMMAND.")
    private boolean keepsFailure;

    private int exitCode;

    @Override
    public void run() {
        try {
            ReplyPrinter.printWhole(
                    ask(new AttemptMessage(keepsFailure ? Kind.KEEPING_STEP : Kind.STEP, name, ""), this::runCommand)
                            .value());
        } catch (CallException e) {
            if (e.code().matches(EXIT + "[0-9]{1,3}")) {
                exitCode = Integer.parseInt(e.code().substring(EXIT.length()));
            } else if (exitCode == 0) {
                throw e;
            }
        }
    }

    /** Returns the outcome, and notes the exit code. The processes belong to the attempt, so {@code serve} ends them with it. */
    private AttemptMessage runCommand() {
        try (OutputPipe pipe = OutputPipe.open()) {
            ProcessBuilder builder = ChildPrograms.builder(command).inheritIO().redirectOutput(pipe.sink());
            UserLocale.restoreIn(builder.environment());
            builder.environment().put(AttemptSocket.STEP_VARIABLE, URLEncoder.encode(name, StandardCharsets.UTF_8));
            Process process = builder.start();
            pipe.detach();
            byte[] output = Channels.newInputStream(pipe.source()).readNBytes(AttemptMessage.MAX_BYTES + 1);
            if (output.length > AttemptMessage.MAX_BYTES) {
                process.destroyForcibly();
                return new AttemptMessage(
                        Kind.FAIL,
                        CallException.TOO_LARGE,
                        "the value of a step has at most " + AttemptMessage.MAX_BYTES
                                + " bytes: print a place to fetch it from");
            }
            exitCode = process.waitFor();
            return new AttemptMessage(
                    exitCode == 0 ? Kind.STORE_STEP : Kind.NO_VALUE, EXIT + exitCode, Duration.ZERO, output);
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
