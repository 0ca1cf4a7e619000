package io.unibus.mcp;

import io.unibus.client.CallException;
import io.unibus.gateway.json.Json;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A client's message after the {@link RootsFilter}. The server must not see its start before its end is checked. So a large message
 * waits in a file without a name, where a slow client or server takes no memory from the others. Closed by its reader.
 *
 * @param length the number of bytes; 0 if the server gets nothing
 */
public record ScreenedMessage(InputStream content, long length) implements Closeable {
    public static final int MAX_BYTES = 16 << 20;

    private static final int PIECE_BYTES = 64 << 10;
    /** Held while a large message is in the heap. */
    private static final Object HEAP = new Object();

    /**
     * Reads a message to the end of a stream.
     *
     * @throws RefusedMessageException when the client is to get an error instead
     */
    public static ScreenedMessage read(InputStream source) throws IOException {
        byte[] head = source.readNBytes(PIECE_BYTES);
        if (head.length < PIECE_BYTES) {
            byte[] screened = RootsFilter.apply(head);
            return new ScreenedMessage(new ByteArrayInputStream(screened), screened.length);
        }
        RandomAccessFile file = openUnnamedFile();
        try {
            for (byte[] piece = head; piece.length > 0; piece = source.readNBytes(PIECE_BYTES)) {
                if (file.length() + piece.length > MAX_BYTES) {
                    throw new RefusedMessageException(
                            Json.NULL, CallException.TOO_LARGE, "the message has more than 16 MiB");
                }
                file.write(piece);
            }
            screen(file);
            return new ScreenedMessage(Channels.newInputStream(file.getChannel()), file.length());
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private static RandomAccessFile openUnnamedFile() throws IOException {
        Path path = Files.createTempFile("unibus-mcp", null);
        try {
            return new RandomAccessFile(path.toFile(), "rw");
        } finally {
            Files.delete(path);
        }
    }

    private static void screen(RandomAccessFile file) throws IOException {
        synchronized (HEAP) {
            byte[] message = new byte[(int) file.length()];
            file.seek(0);
            file.readFully(message);
            file.setLength(0);
            file.write(RootsFilter.apply(message));
            file.seek(0);
        }
    }

    @Override
    public void close() throws IOException {
        content.close();
    }
}
