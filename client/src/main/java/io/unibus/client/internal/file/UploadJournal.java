package io.unibus.client.internal.file;

import io.unibus.client.file.FileUpload;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.disk.FileAccess;
import io.unibus.protocol.internal.disk.FileLocks;
import io.unibus.protocol.internal.file.SealedDescriptor;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A private, locked file with the descriptor of an unfinished upload. If it is lost, the upload begins anew with another key. Closed by
 * whoever opened it.
 */
final class UploadJournal implements AutoCloseable {

    /** Well beyond the day after which a node gives up an idle upload. */
    private static final Duration LIFETIME = Duration.ofDays(7);

    private static final String SUFFIX = ".unibus-upload";

    private final Path file;
    private final FileChannel channel;

    private UploadJournal(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** Opens the journal of a name; empty if the upload wants none, or another upload of that name is running. */
    static Optional<UploadJournal> open(FileUpload upload, RoomId room, Instant now) throws IOException {
        if (upload.journal().isEmpty()) {
            return Optional.empty();
        }
        Path directory = Files.createDirectories(upload.journal().get());
        deleteBefore(now.minus(LIFETIME), directory);
        Path file = directory.resolve(
                room + "." + BinaryId.digestOf(upload.name().getBytes(StandardCharsets.UTF_8)) + SUFFIX);
        return FileLocks.tryLock(file, FileAccess.ofPrivateFile(file)).map(channel -> new UploadJournal(file, channel));
    }

    private static void deleteBefore(Instant time, Path directory) {
        try (DirectoryStream<Path> journals = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path journal : journals) {
                if (Files.getLastModifiedTime(journal, LinkOption.NOFOLLOW_LINKS)
                        .toInstant()
                        .isBefore(time)) {
                    Files.deleteIfExists(journal);
                }
            }
        } catch (IOException e) {
            ClientLog.debug("old journals are left to the next upload: {0}", e.getMessage());
        }
    }

    Optional<FileDescriptor> read() {
        try {
            return Optional.of(FileDescriptor.decode(
                    Channels.newInputStream(channel.position(0)).readNBytes(SealedDescriptor.MAX_BYTES)));
        } catch (IOException | MalformedException e) {
            return Optional.empty();
        }
    }

    void write(FileDescriptor descriptor) throws IOException {
        FileAccess.dropInherited(file);
        Channels.newOutputStream(channel.truncate(0)).write(descriptor.encode());
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
