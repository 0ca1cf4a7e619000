package io.unibus.client.internal.http;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the body of one answer into memory, up to a limit of size (RFC 9112, section 6.3). Used once. */
public final class AnswerBody {
    /** Enough for a list of 50,000 members. */
    public static final int MAX_BYTES = 8 << 20;

    /** The time limit begins anew after this many bytes, so a slow network passes, and a mere trickle does not. */
    private static final int PROGRESS_BYTES = 32 << 10;

    /** Java keeps a native buffer of the size of the largest read or write for each thread. */
    static final int SLICE_BYTES = 64 << 10;

    private static final int MAX_CHUNK_LINE_BYTES = 1 << 10;
    private static final Pattern LENGTH = Pattern.compile("\\d{1,18}");
    private static final Pattern CHUNK = Pattern.compile("0*(\\p{XDigit}{1,15})[ \t]*(?:;.*)?");

    private final InputStream in;
    private final Runnable onProgress;
    private final long begunAt = System.nanoTime();
    private byte[] bytes = {};
    private int size;
    private int sizeAtProgress;

    AnswerBody(InputStream in, Runnable onProgress) {
        this.in = in;
        this.onProgress = onProgress;
    }

    byte[] read(AnswerHead head) throws IOException {
        String coding = head.joined("transfer-encoding");
        String length = head.joined("content-length");
        if (coding.equals("chunked")) {
            readChunks();
        } else if (coding.isEmpty() && LENGTH.matcher(length).matches()) {
            readExactly(Long.parseLong(length));
        } else if (!coding.isEmpty() || !length.isEmpty()) {
            throw unclearLength();
        } else if (readUpTo(MAX_BYTES) && in.read() >= 0) {
            throw tooLong();
        }
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }

    private void readChunks() throws IOException {
        for (long length = readChunkLength(); length > 0; length = readChunkLength()) {
            readExactly(length);
            if (!AnswerHead.readLine(in, MAX_CHUNK_LINE_BYTES).isEmpty()) {
                throw unclearLength();
            }
        }
        AnswerHead.readHeaders(in);
    }

    private long readChunkLength() throws IOException {
        Matcher line = CHUNK.matcher(AnswerHead.readLine(in, MAX_CHUNK_LINE_BYTES));
        if (!line.matches()) {
            throw unclearLength();
        }
        return Long.parseLong(line.group(1), 16);
    }

    private void readExactly(long length) throws IOException {
        if (size + length > MAX_BYTES) {
            throw tooLong();
        }
        if (!readUpTo(size + (int) length)) {
            throw AnswerHead.cutOff();
        }
    }

    /** Reads until the body has a size, and returns false if the connection ends before. */
    private boolean readUpTo(int end) throws IOException {
        while (size < end) {
            if (size == bytes.length) {
                int believed = Math.min(end, MAX_BYTES / 8);
                bytes = Arrays.copyOf(bytes, Math.min(MAX_BYTES, Math.max(believed, 2 * size)));
            }
            int count = in.read(bytes, size, Math.min(SLICE_BYTES, Math.min(end, bytes.length) - size));
            if (count < 0) {
                return false;
            }
            size += count;
            SlowDownloads.partArrived(Duration.ofNanos(System.nanoTime() - begunAt));
            if (size - sizeAtProgress >= PROGRESS_BYTES) {
                sizeAtProgress = size;
                onProgress.run();
            }
        }
        return true;
    }

    private static IOException tooLong() {
        return new IOException("the answer is longer than " + MAX_BYTES + " bytes");
    }

    private static IOException unclearLength() {
        return new IOException("the answer has no valid length");
    }
}
