package io.unibus.client.file;

import io.unibus.client.internal.host.LocalFiles;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.file.FileReservation;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The content and the options of a new file. Immutable: each option returns a new upload. */
public final class FileUpload {

    /** The size of the largest file: 64 GiB. */
    public static final long MAX_BYTES = 64L << 30;

    /** The length of the longest name in UTF-8. */
    public static final int MAX_NAME_BYTES = 255;

    private final long size;
    private final Supplier<InputStream> source;
    private final Options options;

    /** The values of an upload. They change only before the upload that holds them is made. */
    private static final class Options {
        String name = "";
        Optional<MessageType> type = Optional.empty();
        Optional<Duration> keep = Optional.empty();
        Optional<Path> journal = Optional.empty();
        FileProgress progress = FileProgress.NONE;
    }

    private FileUpload(long size, Supplier<InputStream> source, Options options) {
        this.size = size;
        this.source = source;
        this.options = options;
    }

    private FileUpload with(Consumer<Options> change) {
        Options next = new Options();
        next.name = options.name;
        next.type = options.type;
        next.keep = options.keep;
        next.journal = options.journal;
        next.progress = options.progress;
        change.accept(next);
        return new FileUpload(size, source, next);
    }

    /**
     * Returns the upload of a local file under its own name.
     *
     * @throws UncheckedIOException when it is no regular file
     */
    public static FileUpload of(Path file) {
        return of(LocalFiles.nameOf(file), LocalFiles.sizeOf(file), () -> LocalFiles.open(file));
    }

    /** Returns the upload of an array, which is not copied. */
    public static FileUpload of(String name, byte[] bytes) {
        return of(name, bytes.length, () -> new ByteArrayInputStream(bytes));
    }

    /**
     * Returns the upload of a source. That is opened twice, and the upload fails as {@code file-changed} unless it gives the same bytes.
     *
     * @throws MalformedException when the size or the name is out of range
     */
    public static FileUpload of(String name, long size, Supplier<InputStream> source) {
        if (size < 0 || size > MAX_BYTES) {
            throw new MalformedException("file", "a file has at most 64 GiB: split it");
        }
        return new FileUpload(size, source, new Options()).name(name);
    }

    static String requireName(String name) {
        if (name.isEmpty()
                || name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES
                || !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
            throw new MalformedException("name", "the name of a file has 1 to 255 bytes in UTF-8");
        }
        return name;
    }

    /** Sets the name that members see. */
    public FileUpload name(String name) {
        return with(next -> next.name = requireName(name));
    }

    public String name() {
        return options.name;
    }

    /** Sets the media type. By default, it is guessed from the name. */
    public FileUpload type(MessageType type) {
        return with(next -> next.type = Optional.of(type));
    }

    public MessageType type() {
        return options.type.orElseGet(() -> Optional.ofNullable(URLConnection.guessContentTypeFromName(
                        name().substring(Math.max(0, name().lastIndexOf('.'))).replace('#', '_')))
                .filter(guess -> guess.length() <= MessageType.MAX_LENGTH)
                .map(MessageType::new)
                .orElse(MessageType.BYTES));
    }

    /** Sets how long the file stays, from 1 s to 3,650 days. The default is 7 days, or the age of the room's history if that is longer. */
    public FileUpload keep(Duration time) {
        return with(next -> next.keep = new FileReservation(0, 0, Optional.of(time)).keep());
    }

    public Optional<Duration> keep() {
        return options.keep;
    }

    /**
     * Lets a later process resume this upload. The file's key stays in that directory until the upload is complete. If it is never
     * resumed, the first upload after a week deletes the key.
     */
    public FileUpload journal(Path directory) {
        return with(next -> next.journal = Optional.of(directory));
    }

    public Optional<Path> journal() {
        return options.journal;
    }

    /** Sets who is told of the progress. */
    public FileUpload progress(FileProgress progress) {
        return with(next -> next.progress = progress);
    }

    public FileProgress progress() {
        return options.progress;
    }

    public long size() {
        return size;
    }

    /** Opens the content at its beginning. */
    public InputStream open() {
        return source.get();
    }
}
