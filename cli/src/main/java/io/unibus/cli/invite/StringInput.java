package io.unibus.cli.invite;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.internal.token.TokenText;
import io.unibus.client.invitation.InvitationString;
import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Optional;

/** Reads an invitation string from standard input, in as many lines as it takes, and no further. */
final class StringInput {
    private static final int MAX_BYTES = 64 << 10;

    private StringInput() {}

    /**
     * Reads until the string is whole, or the input ends. Since only ASCII letters and digits count, any encoding does.
     *
     * @param prompt where to ask for it on a terminal, on which an empty line or a mistake ends the input too
     */
    static InvitationString read(InputStream input, Optional<PrintWriter> prompt) {
        prompt.ifPresent(err -> {
            err.print("Paste the invitation string (an empty line gives up): ");
            err.flush();
        });
        StringBuilder text = new StringBuilder();
        try {
            for (int next = input.read(); next >= 0 && text.length() < MAX_BYTES; next = input.read()) {
                if (next == '\r' && prompt.isPresent()) { // a console of Windows sends it before each line feed
                    continue;
                }
                boolean isEmptyLine = text.isEmpty() || text.charAt(text.length() - 1) == '\n';
                text.append((char) next);
                if (next != '\n') {
                    continue;
                }
                try {
                    return InvitationString.parse(text.toString());
                } catch (MalformedException e) {
                    if (prompt.isPresent() && (isEmptyLine || !TokenText.needsMore(e))) {
                        throw e;
                    }
                }
            }
        } catch (IOException e) {
            throw new FatalException(ExitCode.UNEXPECTED, "standard input cannot be read: " + e.getMessage(), e);
        }
        return InvitationString.parse(text.toString());
    }
}
