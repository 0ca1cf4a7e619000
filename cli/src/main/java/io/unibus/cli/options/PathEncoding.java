package io.unibus.cli.options;

import io.unibus.client.Profile;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds names of files that Java cannot decode in this locale: it would use files with other names. */
public final class PathEncoding {
    /** The replacement character, which Java decodes to where the locale has no character for a byte. */
    private static final String REPLACEMENT = "\uFFFD";

    private PathEncoding() {}

    /** Returns the problem with the arguments, the working directory or the variables {@code UNIBUS_*}, if there is one. */
    public static Optional<String> problem(String... arguments) {
        return problem(Arrays.asList(arguments).stream(), System.getProperty("user.dir", ""), System.getenv());
    }

    static Optional<String> problem(Stream<String> arguments, String directory, Map<String, String> environment) {
        Stream<String> variables = environment.entrySet().stream()
                .filter(variable -> variable.getKey().startsWith("UNIBUS_"))
                .filter(variable -> !variable.getKey().equals(Profile.SECRET_VARIABLE)) // the message would show it
                .map(Map.Entry::getValue);
        return Stream.of(arguments, Stream.of(directory), variables)
                .flatMap(names -> names)
                .filter(name -> name.contains(REPLACEMENT))
                .findFirst()
                .map(name -> "'" + name.replace(REPLACEMENT, "?")
                        + "' has characters that this locale cannot encode, or bytes that are not UTF-8 text: set"
                        + " LC_ALL=C.UTF-8, and give other text on standard input");
    }
}
