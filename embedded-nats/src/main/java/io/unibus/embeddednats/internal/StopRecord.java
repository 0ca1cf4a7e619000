package io.unibus.embeddednats.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The files of a store as its last server left them. Without this record, a block that was cut or deleted afterwards could not be told
 * from one that the server has trimmed.
 *
 * <p>The file has a line for each block and snapshot with its size, and for each index and each of Raft's small files with a checksum.
 * Its last line is the checksum of the others. A record that is damaged or outdated counts as none.
 */
public final class StopRecord {
    private static final String FILE = "stopped.list";
    private static final int TAIL_BYTES = 4_096;

    private final Path store;

    /** The recorded numbers that differ from those of the present files, by path. */
    private final NavigableMap<String, Long> changed;

    private StopRecord(Path store, NavigableMap<String, Long> changed) {
        this.store = store;
        this.changed = changed;
    }

    /**
     * Records a store that no server uses.
     *
     * @param hasExactIndexes whether the server has just written all indexes. A block that has lost records behind its back is then
     *     recorded with the size that it should have
     */
    public static void write(Path store, boolean hasExactIndexes) throws IOException {
        Map<String, Long> files = describe(store);
        for (ReplicaFolder folder : hasExactIndexes ? ReplicaFolder.in(store) : List.<ReplicaFolder>of()) {
            if (!folder.isRaft()) {
                String blocks = store.relativize(folder.path()) + "/msgs/";
                folder.index()
                        .ifPresent(index -> index.liveBytes()
                                .forEach((block, bytes) -> files.merge(blocks + block + ".blk", bytes, Math::max)));
            }
        }
        StringBuilder lines = new StringBuilder();
        files.forEach(
                (file, number) -> lines.append(number).append(' ').append(file).append('\n'));
        Path unfinished = store.resolve(FILE + ".tmp");
        Files.writeString(unfinished, withChecksum(lines.toString()));
        Files.move(unfinished, store.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String withChecksum(String lines) {
        return lines + checksum(lines.getBytes(StandardCharsets.UTF_8));
    }

    /** Deletes the record, before a server uses the store. */
    public static void delete(Path store) throws IOException {
        Files.deleteIfExists(store.resolve(FILE));
    }

    /** Compares a store that no server uses with its record. */
    public static StopRecord read(Path store) throws IOException {
        String text = new String(StoreFiles.read(store.resolve(FILE)), StandardCharsets.UTF_8);
        String lines = text.substring(0, text.lastIndexOf('\n') + 1);
        NavigableMap<String, Long> recorded = new TreeMap<>();
        if (text.equals(withChecksum(lines))) {
            lines.lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(words -> recorded.put(words[1], Long.parseLong(words[0])));
            for (Map.Entry<String, Long> file : describe(store).entrySet()) {
                if (showsLaterServer(store, file.getKey(), file.getValue(), recorded)) {
                    return new StopRecord(store, new TreeMap<>());
                }
                recorded.remove(file.getKey(), file.getValue());
            }
        }
        return new StopRecord(store, recorded);
    }

    /** Returns whether a server that keeps no record has written a file since, as one of an older release does. */
    private static boolean showsLaterServer(Path store, String file, long number, Map<String, Long> recorded)
            throws IOException {
        Long before = recorded.get(file);
        if (before == null || !file.endsWith(StreamIndex.FILE)) {
            return before == null || (!file.endsWith(".idx") && number > before);
        }
        Path index = store.resolve(file);
        return number != before
                && StreamIndex.read(
                                index, index.getName(index.getNameCount() - 3).toString())
                        .isPresent();
    }

    private static Map<String, Long> describe(Path store) throws IOException {
        Map<String, Long> files = new TreeMap<>();
        for (ReplicaFolder folder : ReplicaFolder.in(store)) {
            for (String part : List.of("", "msgs", "snapshots")) {
                for (Path file : StoreFiles.list(folder.path().resolve(part))) {
                    String name = store.relativize(file).toString();
                    if (StoreFiles.blockNumber(file).isPresent() || ReplicaFolder.isSnapshot(file)) {
                        files.put(name, Files.size(file));
                    } else if (name.endsWith(".idx") || name.endsWith(StreamIndex.FILE)) {
                        files.put(name, checksum(StoreFiles.tail(file, TAIL_BYTES)));
                    }
                }
            }
        }
        return files;
    }

    private static long checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return checksum.getValue();
    }

    /** Returns the names of the streams of which a file has changed or is gone. */
    public List<String> changedStreams() {
        return changed.keySet().stream()
                .map(Path::of) // jetstream/ACCOUNT/streams/NAME/...
                .filter(file -> file.getName(2).endsWith("streams"))
                .map(file -> file.getName(3).toString())
                .distinct()
                .toList();
    }

    /** Returns the faults of the blocks that were cut or deleted, by their numbers. */
    public Map<Long, String> shortenedBlocks(ReplicaFolder folder) {
        Map<Long, String> faults = new HashMap<>();
        for (Path file : changedIn(folder)) {
            StoreFiles.blockNumber(file)
                    .ifPresent(number ->
                            faults.put(number, "block " + number + (Files.exists(file) ? " was cut" : " is gone")));
        }
        return faults;
    }

    /** Returns the faults of the other files. The server builds a lost index again. */
    public List<FileFault> otherFaults(ReplicaFolder folder) {
        return changedIn(folder).stream()
                .filter(file -> StoreFiles.blockNumber(file).isEmpty() && !file.endsWith(StreamIndex.FILE))
                .map(file -> FileFault.withoutRecords(
                        StoreFiles.nameOf(file) + (Files.exists(file) ? " has changed" : " is gone")))
                .toList();
    }

    private List<Path> changedIn(ReplicaFolder folder) {
        String name = store.relativize(folder.path()).toString();
        return changed.subMap(name + "/", name + "0").entrySet().stream() // '0' follows '/'
                .filter(file -> file.getValue() > 0)
                .map(file -> store.resolve(file.getKey()))
                .toList();
    }
}
