package io.unibus.cli.call;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.HeaderOption;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.terminal.ExitHook;
import io.unibus.cli.terminal.InheritedInput;
import io.unibus.cli.terminal.PipeWatcher;
import io.unibus.cli.terminal.StandardOutput;
import io.unibus.cli.terminal.TerminalProbe;
import io.unibus.cli.terminal.TransferProgress;
import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus call}: calls a service, and prints its reply as it arrives. */
@Command(
        name = "call",
        description = {
            "Call a service in an encrypted room, and print its reply as it arrives.",
            "",
            "The body is TEXT, or else standard input, of any size. Ctrl-C cancels the call. The exit code is 69"
                    + " if nobody offers the service and 75 if all its workers are busy. In both cases the call has not run."
                    + " After any other failure, the exit code is 1."
        },
        footer = {
            "",
            "Examples:",
            "  unibus call --identity alice.seed team.chat ask Why is the build red",
            "  unibus call team.chat sum --from Bob < backup.tar",
            "  unibus call team.chat api -H http-method:GET -H http-path:/models"
        })
public final class CallCommand extends BusRoomCommand implements IExitCodeGenerator {
    @Parameters(index = "1", paramLabel = "SERVICE", description = "The service, as `unibus who` shows it.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String service;

    @Parameters(
            index = "2..*",
            arity = "0..*",
            paramLabel = "TEXT",
            description = "The body; words are joined by a space.")
    private List<String> words = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToTimeout.class,
            description = "Cancel the call on both sides after this long, like 30s or 5m. Default: no limit.")
    private Duration timeout = Duration.ZERO;

    @Option(
            names = "--from",
            paramLabel = "MEMBER",
            description =
                    "Call only the workers of this member, specified by public key or signed name. Can be repeated."
                            + " Default: any.")
    private List<String> workers = List.of();

    @Option(
            names = "--wait",
            description =
                    "Wait for a worker with a free slot, until --timeout. Default: fail at once if there is none.")
    private boolean waits;

    @Mixin
    private final HeaderOption headers = new HeaderOption();

    private ExitCode exitCode = ExitCode.OK;

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        CallRequest request = request();
        inRoom(identity, notices(), (bus, room) -> {
            CallRequest limited = workers.isEmpty() ? request : request.from(members(room, workers));
            if (!ExitHook.during(() -> call(room, limited), bus::close)) {
                StandardOutput.reportLoss();
                exitCode = ExitCode.UNEXPECTED;
            }
        });
    }

    private CallRequest request() {
        CallRequest request = CallRequest.to(service).timeout(timeout).waitForWorker(waits);
        for (Map.Entry<String, String> header : headers.entries()) {
            request = request.header(header.getKey(), header.getValue());
        }
        return words.isEmpty() ? request : request.text(String.join(" ", words));
    }

    /** Makes the call, and returns false if standard output has not taken the whole reply. */
    private boolean call(BusRoom room, CallRequest request) {
        try (OutgoingCall call = words.isEmpty() ? room.call(request) : room.stream(request);
                TransferProgress progress = new TransferProgress()) {
            CallTransfer transfer = new CallTransfer(call, progress);
            if (words.isEmpty()) {
                transfer.send(StandardInput.open(err()));
            }
            if (TerminalProbe.isTerminal(TerminalProbe.ERROR)) {
                progress.showOn(err(), words.isEmpty() ? InheritedInput.length() : 0);
            }
            try (PipeWatcher pipe = new PipeWatcher(transfer::outputClosed)) {
                pipe.start();
                return transfer.receive(ReplyPrinter.toStandardOutput());
            }
        }
    }

    @Override
    public int getExitCode() {
        return exitCode.code();
    }
}
