package io.unibus.protocol.internal.file;

import io.unibus.protocol.MalformedException;
import java.util.regex.Pattern;

/** The name of a stored file in its room: 16 bytes, which mean nothing to a node. */
public record FileId(String hex) {
    private static final Pattern FORM = Pattern.compile("[0-9a-f]{32}");

    /** @throws MalformedException when the text is not 32 lower-case hexadecimal digits */
    public FileId {
        if (!FORM.matcher(hex).matches()) {
            throw new MalformedException("file", "the id of a file is 32 lower-case hexadecimal digits");
        }
    }

    @Override
    public String toString() {
        return hex;
    }
}
