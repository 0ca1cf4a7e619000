package io.unibus.cli.program;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Reads the arguments of this process. Java on Windows converts them to the system's code page, and expands wildcards. So launchers
 * pass them all as {@code --encoded-arguments=X}, where X is base64url of the arguments in UTF-8, each followed by a NUL.
 */
public final class ProcessArguments {
    private static final String ENCODED = "--encoded-arguments=";
    private static final String ADVICE =
            "use the command `unibus` of the Python or npm package, or give text on standard input";

    private ProcessArguments() {}

    /**
     * Returns the arguments as the user gave them.
     *
     * @throws FatalException when they show signs of a change, or their encoding is broken
     */
    public static String[] read(String... received) {
        if (received.length == 1 && received[0].startsWith(ENCODED)) {
            return decode(received[0].substring(ENCODED.length()));
        }
        if (!OperatingSystem.isUnix()) {
            requireUnchanged(List.of(received), javaCommand(), hasUnicodeArguments());
        }
        return received;
    }

    private static String[] decode(String encoded) {
        try {
            String[] words = new String(Base64.getUrlDecoder().decode(encoded), StandardCharsets.UTF_8).split("\0", -1);
            if (!words[words.length - 1].isEmpty()) {
                throw new IllegalArgumentException("the last argument is cut");
            }
            return Arrays.copyOf(words, words.length - 1);
        } catch (IllegalArgumentException e) {
            throw new FatalException(
                    ExitCode.USAGE,
                    "--encoded-arguments is malformed: give base64url of the arguments in UTF-8, each followed by a NUL",
                    e);
        }
    }

    /** Refuses what Java on Windows has changed. No message repeats an argument, which may be an invitation. */
    static void requireUnchanged(List<String> received, String javaCommand, boolean isUnicode) {
        String line = String.join(" ", received);
        if (!isUnicode && (line.contains("?") || javaCommand.contains("?"))) {
            throw new FatalException(
                    ExitCode.USAGE,
                    "an argument has a ?, which Java on Windows also puts for each character that the"
                            + " code page lacks: " + ADVICE);
        }
        if ((javaCommand.contains("*") || javaCommand.contains("?")) && !javaCommand.endsWith(" " + line)) {
            throw new FatalException(
                    ExitCode.USAGE,
                    "Java on Windows has replaced a wildcard in an argument by names of files: " + ADVICE);
        }
    }

    /** Returns why TEXT is refused, if a change would leave no sign: Windows may put a similar letter for one that its code page lacks. */
    public static Optional<String> doubt() {
        return OperatingSystem.isUnix()
                        || hasUnicodeArguments()
                        || javaCommand().contains(ENCODED)
                ? Optional.empty()
                : Optional.of("Java on Windows may have removed accents from TEXT, so nothing was done: " + ADVICE);
    }

    /** Returns the jar and its arguments before wildcards were expanded. */
    private static String javaCommand() {
        return System.getProperty("sun.java.command", "");
    }

    private static boolean hasUnicodeArguments() {
        return "UTF-8".equals(System.getProperty("sun.jnu.encoding"));
    }
}
