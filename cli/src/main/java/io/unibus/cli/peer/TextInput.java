package io.unibus.cli.peer;

import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Reads the lines of a text in UTF-8. */
public final class TextInput {
    /** The number of bytes in which a line feed is looked for. It is less than the longest line of any command. */
    private static final int LOOKAHEAD_BYTES = 512 << 10;

    private TextInput() {}

    /** Returns the bytes, with a line feed for each carriage return if they have none of their own. Waits for the first line feed. */
    public static InputStream openLines(InputStream bytes) throws IOException {
        InputStream input = new BufferedInputStream(bytes);
        input.mark(LOOKAHEAD_BYTES);
        boolean hasReturn = false;
        int count = 0;
        int next;
        do {
            next = input.read();
            hasReturn |= next == '\r';
        } while (next >= 0 && next != '\n' && ++count < LOOKAHEAD_BYTES);
        input.reset();
        InputStream text = next < 0 ? new ByteArrayInputStream(input.readNBytes(count)) : input;
        return hasReturn && next != '\n' ? new LineFeedStream(text) : text;
    }

    /**
     * Returns the text of a line without a leading byte order mark. Joined files have a mark at the start of each part.
     *
     * @throws UnclearTextException when it is not UTF-8
     */
    public static String textOf(byte[] line) throws UnclearTextException {
        String text = SavedText.utf8(line);
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    /** Replaces carriage returns with line feeds. */
    private static final class LineFeedStream extends FilterInputStream {
        LineFeedStream(InputStream text) {
            super(text);
        }

        @Override
        public int read() throws IOException {
            int next = in.read();
            return next == '\r' ? '\n' : next;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            for (int i = offset; i < offset + count; i++) {
                bytes[i] = bytes[i] == '\r' ? (byte) '\n' : bytes[i];
            }
            return count;
        }
    }
}
