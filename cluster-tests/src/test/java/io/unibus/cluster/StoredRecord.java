package io.unibus.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The place of a record in a block of nats-server, or of a whole snapshot. It is found without the node's own reader of blocks. */
public record StoredRecord(Path file, long sequence, int offset, int length) {
    /** The length of 4 bytes, the sequence of 8, the time of 8 and the length of the subject of 2. */
    private static final int HEAD_BYTES = 22;

    /** The checksum ends a record, and depends on the number of its block. */
    private static final int CHECKSUM_BYTES = 8;

    /** The two top bits of a sequence mark an erased record and a tombstone. */
    private static final int SEQUENCE_BITS = 62;

    /** Returns the record with this sequence in the directory of a stream or Raft group, or else the one nearest to it. */
    public static Optional<StoredRecord> nearest(Path directory, long sequence) throws IOException {
        return allIn(directory).stream().min(Comparator.comparingLong(record -> Math.abs(record.sequence - sequence)));
    }

    /** Returns a hash of each record by its sequence, in a stream from which nothing is removed. Replicas have equal hashes. */
    public static SortedMap<Long, Integer> hashesIn(Path directory) {
        SortedMap<Long, Integer> hashes = new TreeMap<>();
        try {
            for (StoredRecord record : allIn(directory)) {
                try (FileChannel channel = FileChannel.open(record.file)) {
                    ByteBuffer bytes = ByteBuffer.allocate(record.length - CHECKSUM_BYTES);
                    channel.read(bytes, record.offset);
                    hashes.put(record.sequence, bytes.flip().hashCode());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return hashes;
    }

    private static List<StoredRecord> allIn(Path directory) throws IOException {
        List<StoredRecord> records = new ArrayList<>();
        for (File block : filesIn(directory.resolve("msgs"))) {
            if (block.getName().endsWith(".blk")) {
                records.addAll(read(block.toPath()));
            }
        }
        return records;
    }

    public static Optional<StoredRecord> newestSnapshot(Path group) {
        return filesIn(group.resolve("snapshots")).stream()
                .filter(file -> file.getName().matches("snap\\.\\d+\\.\\d+"))
                .max(Comparator.comparingLong(File::lastModified))
                .map(file -> new StoredRecord(file.toPath(), 0, 0, (int) file.length()))
                .filter(snapshot -> snapshot.length > 0);
    }

    /** Returns the size of all files below a directory, in which a server may be at work. */
    public static long bytesBelow(Path directory) {
        return filesIn(directory).stream()
                .mapToLong(file -> file.isDirectory() ? bytesBelow(file.toPath()) : file.length())
                .sum();
    }

    private static List<File> filesIn(Path directory) {
        return Stream.ofNullable(directory.toFile().listFiles())
                .flatMap(Stream::of)
                .toList();
    }

    private static List<StoredRecord> read(Path block) throws IOException {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Files.readAllBytes(block)).order(ByteOrder.LITTLE_ENDIAN);
        } catch (NoSuchFileException trimmed) {
            return List.of();
        }
        List<StoredRecord> records = new ArrayList<>();
        int offset = 0;
        while (bytes.limit() - offset >= HEAD_BYTES) {
            int length = bytes.getInt(offset) & Integer.MAX_VALUE;
            if (length < HEAD_BYTES || length > bytes.limit() - offset) { // the server is still writing it
                break;
            }
            long sequence = bytes.getLong(offset + Integer.BYTES);
            if (sequence != 0 && sequence >>> SEQUENCE_BITS == 0) {
                records.add(new StoredRecord(block, sequence, offset, length));
            }
            offset += length;
        }
        return records;
    }

    /** Damages the file in place, as a disk does, and returns false if the server has removed the record meanwhile. */
    public boolean damage(DiskHarm.Way way, Random random) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return switch (way) {
                case FLIP -> flip(channel, offset + random.nextInt(length / 2, length), random);
                case FLIP_IN_HEAD -> flip(channel, offset + random.nextInt(Math.min(HEAD_BYTES, length)), random);
                case CUT -> cut(channel, offset + random.nextInt(length));
                case DELETE -> Files.deleteIfExists(file);
            };
        } catch (NoSuchFileException trimmed) {
            return false;
        }
    }

    private static boolean flip(FileChannel channel, int position, Random random) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(1);
        if (channel.read(one, position) != 1) {
            return false;
        }
        one.put(0, (byte) (one.get(0) ^ (1 << random.nextInt(Byte.SIZE))));
        return channel.write(one.flip(), position) == 1;
    }

    private static boolean cut(FileChannel channel, int size) throws IOException {
        boolean isLonger = channel.size() > size;
        channel.truncate(size);
        return isLonger;
    }
}
