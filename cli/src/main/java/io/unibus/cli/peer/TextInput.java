package io.unibus.cli.peer;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Reads text that may begin with a byte order mark, as editors and shells on Windows write it. */
public final class TextInput {
    private static final byte[] UTF_8_MARK = "\ufeff".getBytes(StandardCharsets.UTF_8);

    /** The number of bytes in which a line feed is looked for. It is less than the longest line of any command. */
    private static final int LOOKAHEAD_BYTES = 512 << 10;

    private TextInput() {}

    /**
     * Returns the text as {@link #open} does, with a line feed for each carriage return if it has no line feed of its own. Waits for the
     * first line feed.
     */
    public static InputStream openLines(InputStream bytes) throws IOException {
        InputStream input = new BufferedInputStream(open(bytes));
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

    /** Returns the text after a mark as UTF-8. Without a mark, the bytes stay as they are. Waits for the first byte. */
    static InputStream open(InputStream bytes) throws IOException {
        InputStream input = new BufferedInputStream(bytes);
        input.mark(UTF_8_MARK.length);
        if (input.read() < 0) {
            return InputStream.nullInputStream(); // a terminal reports its end only once
        }
        input.reset();
        for (Charset charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            if (skip(input, "\ufeff".getBytes(charset))) {
                return new Utf8Stream(new InputStreamReader(input, charset.newDecoder()));
            }
        }
        skip(input, UTF_8_MARK);
        return input;
    }

    /** Returns a line of UTF-8 without a leading mark. Concatenated files have a mark at the start of each part. */
    static byte[] withoutMark(byte[] line) {
        return Arrays.equals(Arrays.copyOf(line, UTF_8_MARK.length), UTF_8_MARK)
                ? Arrays.copyOfRange(line, UTF_8_MARK.length, line.length)
                : line;
    }

    /** Skips a prefix if the input has it. Reads only as far as it matches, so that a short first line is not delayed. */
    private static boolean skip(InputStream input, byte[] prefix) throws IOException {
        for (byte expected : prefix) {
            if (input.read() != Byte.toUnsignedInt(expected)) {
                input.reset();
                return false;
            }
        }
        return true;
    }

    /** Encodes characters as they arrive. */
    private static final class Utf8Stream extends InputStream {
        private final Reader text;
        private final CharBuffer characters = CharBuffer.allocate(8192);
        private ByteBuffer encoded = ByteBuffer.allocate(0);

        Utf8Stream(Reader text) {
            this.text = text;
        }

        @Override
        public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(encoded.get()) : -1;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length > 0 && !fill()) {
                return -1;
            }
            int count = Math.min(length, encoded.remaining());
            encoded.get(bytes, offset, count);
            return count;
        }

        private boolean fill() throws IOException {
            try {
                if (!encoded.hasRemaining() && text.read(characters.clear()) > 0) {
                    encoded = StandardCharsets.UTF_8.encode(characters.flip());
                }
                return encoded.hasRemaining();
            } catch (CharacterCodingException e) {
                throw new IOException(
                        "it has the byte order mark of UTF-16, but is not valid UTF-16: save it as UTF-8", e);
            }
        }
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
