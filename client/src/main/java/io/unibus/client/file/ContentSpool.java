package io.unibus.client.file;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Collects a content of unknown size, since an upload must know its size and reads it twice. Beyond 1 MiB it uses a temporary file. That
 * file has no name, so a killed program leaves nothing behind. Used by one thread at a time; closed by whoever made it.
 */
public final class ContentSpool extends OutputStream {

    private static final int MEMORY_BYTES = 1 << 20;

    private final ByteArrayOutputStream small = new ByteArrayOutputStream();
    private @Nullable FileChannel file;
    private long size;
    private long mostBytes = Long.MAX_VALUE;

    /** Creates an empty spool. */
    public ContentSpool() {}

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        size += length;
        if (size > mostBytes) {
            throw new IOException(
                    "the content exceeds 64 GiB, or half of the free space in the temporary directory (java.io.tmpdir)");
        }
        OutputStream target = size <= MEMORY_BYTES ? small : Channels.newOutputStream(file());
        target.write(bytes, offset, length);
    }

    private FileChannel file() throws IOException {
        if (file == null) {
            Path path = Files.createTempFile("unibus-spool", "");
            mostBytes = Math.min(FileUpload.MAX_BYTES, path.toFile().getUsableSpace() / 2);
            file = FileChannel.open(
                    path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
            small.writeTo(Channels.newOutputStream(file));
        }
        return file;
    }

    /** Returns the number of bytes that were written. */
    public long size() {
        return size;
    }

    /** Opens what was written. Nothing may be written afterwards, and an earlier stream may not be read any more. */
    public InputStream open() {
        if (file == null) {
            return new ByteArrayInputStream(small.toByteArray());
        }
        try {
            return new FilterInputStream(Channels.newInputStream(file.position(0))) {
                @Override
                public void close() {}
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
