package io.unibus.embeddednats.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads files that a server may remove at any moment. One that is missing counts as empty. */
final class StoreFiles {
    private static final Pattern BLOCK = Pattern.compile("(\\d{1,10})\\.blk");

    private StoreFiles() {}

    static Optional<Long> blockNumber(Path file) {
        Matcher block = BLOCK.matcher(StoreFiles.nameOf(file));
        return block.matches() ? Optional.of(Long.parseLong(block.group(1))) : Optional.empty();
    }

    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    static byte[] read(Path file) throws IOException {
        return tail(file, Integer.MAX_VALUE);
    }

    /** Returns the last bytes of a file, or all of a shorter one. */
    static byte[] tail(Path file, int count) throws IOException {
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            long size = channel.size();
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(count, size));
            channel.position(size - bytes.capacity());
            while (bytes.hasRemaining()) {
                if (channel.read(bytes) < 0) {
                    return Arrays.copyOf(bytes.array(), bytes.position());
                }
            }
            return bytes.array();
        } catch (NoSuchFileException e) {
            return new byte[0];
        }
    }

    static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }
}
