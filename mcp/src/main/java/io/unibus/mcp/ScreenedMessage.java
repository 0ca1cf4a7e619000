package io.unibus.mcp;

import io.unibus.client.CallException;
import io.unibus.gateway.json.Json;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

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
        FileChannel file = openUnnamedFile();
        try {
            for (byte[] piece = head; piece.length > 0; piece = source.readNBytes(PIECE_BYTES)) {
                if (file.size() + piece.length > MAX_BYTES) {
                    throw new RefusedMessageException(
                            Json.NULL, CallException.TOO_LARGE, "the message has more than 16 MiB");
                }
                Channels.newOutputStream(file).write(piece);
            }
            screen(file);
            return new ScreenedMessage(Channels.newInputStream(file), file.size());
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Opens a file that Unix unlinks at once, and that Windows deletes with its last handle. */
    private static FileChannel openUnnamedFile() throws IOException {
        return FileChannel.open(
                Files.createTempFile("unibus-mcp", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Filters the file. It moves pieces, since each thread keeps a native buffer as large as its largest read or write. */
    private static void screen(FileChannel file) throws IOException {
        synchronized (HEAP) {
            byte[] message = new byte[(int) file.size()];
            DataInputStream in = new DataInputStream(Channels.newInputStream(file.position(0)));
            for (int at = 0; at < message.length; at += PIECE_BYTES) {
                in.readFully(message, at, Math.min(PIECE_BYTES, message.length - at));
            }
            byte[] screened = RootsFilter.apply(message);
            OutputStream out = Channels.newOutputStream(file.truncate(0));
            for (int at = 0; at < screened.length; at += PIECE_BYTES) {
                out.write(screened, at, Math.min(PIECE_BYTES, screened.length - at));
            }
            file.position(0);
        }
    }

    @Override
    public void close() throws IOException {
        content.close();
    }
}
