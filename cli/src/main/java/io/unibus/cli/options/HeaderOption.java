package io.unibus.cli.options;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --header} of calls and jobs. */
public final class HeaderOption {
    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME:VALUE",
            description = "A header to send, such as traceparent. Can be repeated.")
    private List<String> headers = List.of();

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    /** Returns the names and values, in the given order. */
    public List<Map.Entry<String, String>> entries() {
        return headers.stream().map(this::parse).toList();
    }

    private Map.Entry<String, String> parse(String header) {
        String[] parts = header.split(":", 2);
        if (parts.length < 2) {
            throw new ParameterException(command.commandLine(), "--header: it must be like accept:text/plain");
        }
        return Map.entry(parts[0], parts[1].strip());
    }
}
