package io.unibus.streams.history.queue;

import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.streams.history.stream.QueueStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Reads the stored parts of an upload, one at a time. It ends early at a part that is missing. Not thread-safe. */
final class UploadInput extends InputStream {
    private final QueueStream stream;
    private final CheckpointUpload upload;
    private InputStream part = InputStream.nullInputStream();
    private int next;

    UploadInput(QueueStream stream, CheckpointUpload upload) {
        this.stream = stream;
        this.upload = upload;
    }

    @Override
    public int read() throws IOException {
        return current().read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        return current().read(into, offset, length);
    }

    private InputStream current() throws IOException {
        if (part.available() == 0 && next < upload.parts()) {
            stream.find(QueueKeys.part(upload.id(), next)).ifPresent(bytes -> {
                part = new ByteArrayInputStream(bytes);
                next++;
            });
        }
        return part;
    }
}
