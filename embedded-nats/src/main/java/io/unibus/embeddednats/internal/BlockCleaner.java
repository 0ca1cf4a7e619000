package io.unibus.embeddednats.internal;

import io.unibus.embeddednats.internal.BlockReader.Kind;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Takes the bad records out of a stream that no server uses. A server that meets one when it trims drops its whole block, and refuses all
 * further writes. After a kill, it drops the rest of that block.
 */
public final class BlockCleaner {
    private final ReplicaFolder folder;
    private long highest;
    private long latestTime;

    private BlockCleaner(ReplicaFolder folder) {
        this.folder = folder;
    }

    /**
     * Rewrites each block with a bad record, and returns whether it has changed any.
     *
     * @param last a sequence that the stream has used, and must not use again
     * @param originals the directory that keeps these blocks as they were
     */
    public static boolean clean(ReplicaFolder folder, long last, Path originals) throws IOException {
        return new BlockCleaner(folder).cleanThrough(last, originals);
    }

    private boolean cleanThrough(long knownLast, Path originals) throws IOException {
        NavigableMap<Long, Path> blocks = folder.blocks();
        Map<Long, Path> rewritten = new TreeMap<>(Comparator.reverseOrder());
        for (Map.Entry<Long, Path> block : blocks.entrySet()) {
            if (!copyWholeRecords(block, OutputStream.nullOutputStream())) {
                rewritten.put(block.getKey(), block.getValue());
            }
        }
        if (rewritten.isEmpty() && knownLast <= highest) {
            return false;
        }
        long last = Math.max(knownLast, folder.index().map(StreamIndex::last).orElse(0L));
        if (blocks.isEmpty()) {
            blocks.put(1L, Files.createFile(folder.path().resolve("msgs/1.blk")));
        }
        if (last > highest) {
            rewritten.put(blocks.lastKey(), blocks.lastEntry().getValue());
        }
        Path copies = Files.createTempDirectory(Files.createDirectories(originals), "blocks-");
        for (Map.Entry<Long, Path> block : rewritten.entrySet()) {
            Path file = block.getValue();
            Path unfinished = copies.resolve("unfinished");
            Files.copy(file, copies.resolve(file.getFileName()));
            try (FileChannel channel =
                    FileChannel.open(unfinished, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                OutputStream out = Channels.newOutputStream(channel);
                copyWholeRecords(block, out);
                if (last > highest && block.getKey().equals(blocks.lastKey())) {
                    out.write(BlockReader.skipRecord(folder.owner(), block.getKey(), last, latestTime));
                }
                channel.force(true);
            }
            Files.deleteIfExists(file.resolveSibling(StreamIndex.FILE)); // so the server counts the records anew
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        }
        return true;
    }

    /** Returns false if the block has a bad record. */
    private boolean copyWholeRecords(Map.Entry<Long, Path> block, OutputStream out) throws IOException {
        byte[] bytes = Files.readAllBytes(block.getValue());
        boolean isWhole = true;
        try (BlockReader reader =
                BlockReader.open(block.getValue(), folder.owner(), block.getKey(), folder.hasKeys())) {
            for (int at = 0; ; at += reader.length()) {
                Kind kind = reader.next();
                if (kind == Kind.END || kind == Kind.TORN || kind == Kind.UNREADABLE) {
                    return isWhole && kind != Kind.UNREADABLE;
                }
                isWhole &= kind != Kind.BAD;
                if (kind != Kind.BAD) {
                    highest = Math.max(highest, reader.sequence());
                    latestTime = Math.max(latestTime, reader.time());
                    out.write(bytes, at, reader.length());
                }
            }
        }
    }
}
