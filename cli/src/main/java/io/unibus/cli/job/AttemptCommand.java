package io.unibus.cli.job;

import io.unibus.cli.attempt.AttemptMessage;
import io.unibus.cli.attempt.AttemptMessage.Kind;
import io.unibus.cli.call.AttemptSocket;
import io.unibus.cli.call.StandardInput;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.TimeConverters;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.program.OperatingSystem;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.CallException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** A command for the script that {@code unibus serve --jobs} runs. It talks to that process, and needs no identity or node. */
abstract class AttemptCommand extends BaseCommand {
    /** Sends a request, and waits for the response or for the end of the attempt. */
    final AttemptMessage ask(AttemptMessage request) {
        return ask(request, () -> request);
    }

    /** Sends a request, and after the response {@code NO_VALUE} a second one. Prints the pieces of the response. */
    final AttemptMessage ask(AttemptMessage request, Supplier<AttemptMessage> second) {
        return talk(serve -> {
            request.writeTo(serve);
            AttemptMessage response = AttemptMessage.readPieces(serve, System.out);
            if (response.kind() != Kind.NO_VALUE) {
                return response;
            }
            second.get().writeTo(serve);
            return AttemptMessage.readFrom(serve);
        });
    }

    /** The writes and reads of a command on one connection. It returns the last response. */
    interface Exchange {
        AttemptMessage over(SocketChannel serve) throws IOException;
    }

    final AttemptMessage talk(Exchange exchange) {
        OperatingSystem.requireUnix("a script with `" + spec.qualifiedName() + "`");
        String socket = System.getenv(AttemptSocket.VARIABLE);
        if (socket == null || socket.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "this works only inside a command that `unibus serve --jobs` has started: " + AttemptSocket.VARIABLE
                            + " is not set");
        }
        try (SocketChannel serve = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            String step = System.getenv(AttemptSocket.STEP_VARIABLE);
            if (step != null) {
                new AttemptMessage(Kind.INSIDE, URLDecoder.decode(step, StandardCharsets.UTF_8), "").writeTo(serve);
            }
            AttemptMessage response = exchange.over(serve);
            return switch (response.kind()) {
                case MALFORMED -> throw new FatalException(ExitCode.USAGE, PrintableText.of(response.text()));
                case ERROR -> throw new CallException(response.name(), response.text());
                default -> response;
            };
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.UNAVAILABLE,
                    "`unibus serve` does not respond at " + socket
                            + ": the attempt has ended, or belongs to another user or version of unibus (" + e + ")",
                    e);
        }
    }

    @Command(
            name = "progress",
            description = "Inside a job: report its progress.",
            footer = {"", "Examples:", "  unibus job progress page 3 of 12"})
    static final class Progress extends AttemptCommand {
        @Parameters(
                arity = "1..*",
                paramLabel = "TEXT",
                description = "At most 256 bytes, which `unibus job show` prints.")
        private List<String> words = List.of();

        @Override
        public void run() {
            ask(new AttemptMessage(Kind.PROGRESS, "", String.join(" ", words)));
        }
    }

    @Command(
            name = "emit",
            description = {
                "Inside a job: show text to those who follow its output.",
                "",
                "It emits TEXT as a line, or else the text of standard input as it arrives. The output is not stored."
            },
            footer = {
                "",
                "Examples:",
                "  unibus job emit Reading page 3",
                "  ./ask-model.sh | tee draft.txt | unibus job emit"
            })
    static final class Emit extends AttemptCommand {
        /** Stays below the 64 KiB of a part, at three bytes for each. */
        private static final int PART_CHARS = 16 << 10;

        @Parameters(arity = "0..*", paramLabel = "TEXT", description = "The line; words are joined by a space.")
        private List<String> words = List.of();

        @Override
        public void run() {
            InputStream source = words.isEmpty()
                    ? StandardInput.open(spec.commandLine().getErr())
                    : new ByteArrayInputStream((String.join(" ", words) + "\n").getBytes(StandardCharsets.UTF_8));
            char[] part = new char[PART_CHARS];
            try (InputStreamReader text = new InputStreamReader(source, StandardCharsets.UTF_8)) {
                for (int length = text.read(part); length >= 0; length = text.read(part)) {
                    ask(new AttemptMessage(Kind.EMIT, "", new String(part, 0, length)));
                }
            } catch (IOException e) {
                throw JobOptions.unreadable(e);
            }
        }
    }

    @Command(
            name = "sleep",
            description = {
                "Inside a job: free the worker for a time.",
                "",
                "This stops your script without using up an attempt. After that time the script runs"
                        + " again from its beginning, and this command returns at once. So put the work before it"
                        + " into `unibus job step`."
            },
            footer = {"", "Examples:", "  unibus job sleep cool-off 1h"})
    static final class Sleep extends AttemptCommand {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "The name of the sleep. Each further use is a new sleep.")
        private String name = "";

        @Parameters(
                index = "1",
                paramLabel = "TIME",
                converter = TimeConverters.ToDuration.class,
                description = "How long, like 30s, 1h or 7d.")
        private Duration time = Duration.ZERO;

        @Override
        public void run() {
            ask(new AttemptMessage(Kind.SLEEP, name, time, ""));
        }
    }

    @Command(
            name = "fail",
            description = {
                "Inside a job: fail it permanently, or say when to try again.",
                "",
                "This stops your script. For a retry after the usual backoff, just exit with a code other" + " than 0."
            },
            footer = {
                "",
                "Examples:",
                "  unibus job fail --code no-such-user The account is deleted",
                "  unibus job fail --retry-after 10m The quota is used up"
            })
    static final class Fail extends AttemptCommand {
        @Parameters(arity = "1..*", paramLabel = "TEXT", description = "The reason, which each member can read.")
        private List<String> words = List.of();

        @Option(names = "--code", paramLabel = "CODE", description = "The code of the error. Default: failed.")
        private String code = CallException.FAILED;

        @Option(
                names = "--retry-after",
                paramLabel = "TIME",
                converter = TimeConverters.ToDuration.class,
                description = "Fail only this attempt. If the job has attempts left, start the next attempt after this"
                        + " long.")
        private @Nullable Duration retryAfter;

        @Override
        public void run() {
            String text = String.join(" ", words);
            ask(
                    retryAfter == null
                            ? new AttemptMessage(Kind.FAIL, code, text)
                            : new AttemptMessage(Kind.RETRY_AFTER, code, retryAfter, text));
        }
    }
}
