package io.unibus.client.internal.file;

import io.unibus.client.ProblemException;
import io.unibus.client.file.FileProgress;
import io.unibus.client.file.StoredFile;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.host.LocalFiles;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.FileAccess;
import io.unibus.protocol.internal.disk.FileLocks;
import io.unibus.protocol.internal.disk.HostSystem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/** Downloads into a hidden file beside the target, which gets its name when it is complete. A later download resumes that file. */
final class FileSaver {

    private FileSaver() {}

    static Path save(ChunkReader chunks, StoredFile file, Path target, FileProgress progress) throws IOException {
        boolean isNamedBySender = Files.isDirectory(target);
        Path path = isNamedBySender ? LocalFiles.resolve(target, file.safeName()) : target;
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                && (isNamedBySender || !Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS))) {
            throw new FileAlreadyExistsException(path.toString());
        }
        String key = file.id() + path.getFileName();
        Path part = Objects.requireNonNull(path.toAbsolutePath().getParent())
                .toRealPath()
                .resolve(".unibus-" + BinaryId.digestOf(key.getBytes(StandardCharsets.UTF_8)) + ".part");
        FileChannel channel = FileLocks.tryLock(part, FileAccess.like(path))
                .orElseThrow(() -> new IOException("another download writes " + path + ": wait for it"));
        try (channel) {
            fill(channel, chunks, progress, file.size());
            if (isNamedBySender) {
                DurableFiles.renameUnlessTaken(part, path);
            } else {
                HostSystem.current().rename(part, path);
            }
        } catch (IOException | ProblemException e) {
            if (!ClientFailures.isTransient(e) && !Thread.currentThread().isInterrupted()) {
                Files.deleteIfExists(part);
            }
            throw e;
        }
        DurableFiles.forceName(path.toAbsolutePath());
        return path;
    }

    private static void fill(FileChannel channel, ChunkReader chunks, FileProgress progress, long size)
            throws IOException {
        long kept = chunks.skipThoseOf(Channels.newInputStream(channel), done -> progress.hashed(done, size));
        OutputStream out = Channels.newOutputStream(channel.truncate(kept).position(kept));
        progress.moved(kept, size);
        for (Optional<byte[]> chunk = chunks.next(); chunk.isPresent(); chunk = chunks.next()) {
            out.write(chunk.get());
            progress.moved(channel.position(), size);
        }
        channel.force(true);
    }
}
