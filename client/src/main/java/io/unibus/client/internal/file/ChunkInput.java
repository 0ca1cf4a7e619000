package io.unibus.client.internal.file;

import io.unibus.client.ClientException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** The content of a file as a stream. The cause of each failure is the client's exception. Read by one thread; any may close it. */
final class ChunkInput extends InputStream {

    private final FileTransfer transfer;
    private final ChunkReader chunks;
    private ByteBuffer current = ByteBuffer.allocate(0);

    ChunkInput(FileTransfer transfer, ChunkReader chunks) {
        this.transfer = transfer;
        this.chunks = chunks;
    }

    private boolean fill() throws IOException {
        try {
            current = current.hasRemaining()
                    ? current
                    : chunks.next().map(ByteBuffer::wrap).orElse(current);
            return current.hasRemaining();
        } catch (ClientException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public int read() throws IOException {
        return fill() ? current.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, current.remaining());
        current.get(target, offset, count);
        return count;
    }

    @Override
    public void close() {
        transfer.close();
    }
}
