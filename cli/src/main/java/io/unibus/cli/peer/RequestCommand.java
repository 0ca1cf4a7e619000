package io.unibus.cli.peer;

import io.unibus.cli.options.PeerCommand;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TerminalProbe;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus request}: sends one signed request to the HTTP API, since curl cannot sign it. */
@Command(
        name = "request",
        description = "Send one signed request to the HTTP API and print the response unchanged: JSON, or nothing. A"
                + " refusal is printed as an error, with exit code 1.",
        footer = {
            "",
            "Examples:",
            "  unibus request --identity alice.seed GET /rooms/news",
            "  unibus request --identity alice.seed POST /rooms --data '{\"subject\": \"team.chat\", ...}'"
        })
public final class RequestCommand extends PeerCommand {
    @Parameters(index = "0", paramLabel = "METHOD", description = "GET, POST or DELETE.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String method;

    @Parameters(index = "1", paramLabel = "PATH", description = "Path and query, such as /rooms/news/members.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String path;

    @Option(names = "--data", paramLabel = "JSON", defaultValue = "", description = "The body of the request.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String data;

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        if (!path.startsWith("/")) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "PATH must begin with a slash, such as /rooms/news; --url names the node");
        }
        byte[] answer = client.request(method.toUpperCase(Locale.ROOT), path, data.getBytes(StandardCharsets.UTF_8));
        if (answer.length > 0) {
            out().println(
                            TerminalProbe.isTerminal(TerminalProbe.OUTPUT)
                                    ? PrintableText.ofLines(answer)
                                    : new String(answer, StandardCharsets.UTF_8));
        }
    }
}
