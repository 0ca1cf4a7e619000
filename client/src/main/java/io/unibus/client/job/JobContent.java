package io.unibus.client.job;

import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.internal.host.LocalFiles;
import io.unibus.client.internal.run.JsonValues;
import io.unibus.protocol.frame.MessageType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/** The content of a job or of a result. One of more than its inline limit is stored as a file. Immutable. */
public final class JobContent {
    private static final long MAX_WHOLE_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 4, 1 << 30);

    private final MessageType type;
    private final long size;
    private final Optional<String> fileId;
    private final Supplier<InputStream> source;

    private JobContent(MessageType type, long size, Optional<String> fileId, Supplier<InputStream> source) {
        this.type = type;
        this.size = size;
        this.fileId = fileId;
        this.source = source;
    }

    /** Returns a content in memory. The array is not copied. */
    public static JobContent of(MessageType type, byte[] bytes) {
        return of(type, bytes.length, () -> new ByteArrayInputStream(bytes));
    }

    /**
     * Returns a value as JSON.
     *
     * @throws io.unibus.protocol.MalformedException when the codec refuses it
     */
    public static <T> JobContent ofJson(JsonCodec<T> codec, T value) {
        return of(MessageType.JSON, JsonValues.encode(codec, value));
    }

    /**
     * Returns the content of a local file, which must stay unchanged until it is stored.
     *
     * @throws UncheckedIOException when it is no regular file
     */
    public static JobContent of(MessageType type, Path file) {
        return of(type, LocalFiles.sizeOf(file), () -> LocalFiles.open(file));
    }

    /** Returns a content that a source opens anew at each call, always with the same bytes. */
    public static JobContent of(MessageType type, long size, Supplier<InputStream> source) {
        return new JobContent(type, size, Optional.empty(), source);
    }

    /** Returns the content of a stored file. The source opens it anew at each call. */
    public static JobContent stored(MessageType type, long size, String fileId, Supplier<InputStream> source) {
        return new JobContent(type, size, Optional.of(fileId), source);
    }

    public MessageType type() {
        return type;
    }

    /** Returns its length in bytes. */
    public long size() {
        return size;
    }

    /** Returns the id of the stored file, if it has become one. */
    public Optional<String> fileId() {
        return fileId;
    }

    /** Opens it at its beginning. The caller closes the stream. A stored file can be read only while the client is open. */
    public InputStream stream() {
        return source.get();
    }

    /**
     * Returns a copy of all its bytes.
     *
     * @throws CallException {@code too-large} when they would fill more than a quarter of the heap
     */
    public byte[] bytes() {
        if (size > MAX_WHOLE_BYTES) {
            throw new CallException(
                    CallException.TOO_LARGE,
                    "the content has " + size + " bytes, too many for this program's memory: read it as a stream");
        }
        byte[] bytes = new byte[(int) size];
        try (InputStream in = stream()) {
            if (in.readNBytes(bytes, 0, bytes.length) < size || in.read() >= 0) {
                throw new IOException("the content does not have its stated size of " + size + " bytes");
            }
            return bytes;
        } catch (IOException e) {
            throw e.getCause() instanceof ClientException cause ? cause : new UncheckedIOException(e);
        }
    }

    /**
     * Returns the value of its JSON, whatever its type says. No bytes count as {@code null}.
     *
     * @throws io.unibus.protocol.MalformedException when the codec refuses it
     */
    public <T> T json(JsonCodec<T> codec) {
        return JsonValues.decode(codec, bytes());
    }

    /** Returns the size, and never the bytes. */
    @Override
    public String toString() {
        return "JobContent[" + size + " bytes]";
    }
}
