package io.unibus.cli.call;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.InheritedInput;
import io.unibus.cli.terminal.TerminalProbe;
import io.unibus.client.CallException;
import io.unibus.client.job.JobContent;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** The standard input of this process, as the source of a body. */
public final class StandardInput {
    private static final int SMALL_BYTES = 64 << 10;

    private StandardInput() {}

    /** Returns it, or an empty stream if it is closed. Tells a person at a terminal that it is awaited. */
    public static InputStream open(PrintWriter err) {
        if (TerminalProbe.isTerminal(TerminalProbe.INPUT)) {
            err.println("unibus: reading the body from the terminal; Ctrl-D ends it");
            err.flush();
        }
        return InheritedInput.open();
    }

    /** Returns the words as text, or else all of the input, for a signal or a value. Input that is UTF-8 counts as text. */
    public static JobContent smallContent(List<String> words, PrintWriter err) {
        if (!words.isEmpty()) {
            return JobContent.of(MessageType.TEXT, String.join(" ", words).getBytes(StandardCharsets.UTF_8));
        }
        try {
            byte[] bytes = open(err).readNBytes(SMALL_BYTES + 1);
            if (bytes.length > SMALL_BYTES) {
                throw new CallException(
                        CallException.TOO_LARGE,
                        "the input has more than 64 KiB: split it, or store a file and pass its id");
            }
            boolean isText =
                    Arrays.equals(bytes, new String(bytes, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8));
            return JobContent.of(isText ? MessageType.TEXT : MessageType.BYTES, bytes);
        } catch (IOException e) {
            throw new FatalException(ExitCode.UNEXPECTED, "cannot read standard input: " + e.getMessage(), e);
        }
    }
}
