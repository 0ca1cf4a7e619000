package io.unibus.gateway.port.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Consumer;

/** Passes on the bytes of a stream as they arrive. A stream that trickles holds only a small buffer. */
final class BodyPieces {
    private static final int SMALL_BYTES = 8 << 10;
    private static final int LARGE_BYTES = 64 << 10;

    private BodyPieces() {}

    static void forEach(InputStream body, Consumer<byte[]> action) throws IOException {
        byte[] buffer = new byte[SMALL_BYTES];
        for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
            action.accept(Arrays.copyOf(buffer, length));
            if (length == SMALL_BYTES && buffer.length == SMALL_BYTES) {
                buffer = new byte[LARGE_BYTES];
            }
        }
    }
}
