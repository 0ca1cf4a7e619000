package io.unibus.embeddednats.internal;

import io.unibus.embeddednats.internal.BlockReader.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A directory of a store that holds a stream, or the Raft log and snapshots of a stream or of the meta group. The methods throw
 * {@link IOException} when a file cannot be opened, which says nothing about damage.
 *
 * @param stream the name of the stream; that of the group, such as {@link #META}, if its Raft log names none
 */
public record ReplicaFolder(Path path, String stream, boolean isRaft) {
    public static final String META = "_meta_";

    private static final Pattern SNAPSHOT = Pattern.compile("snap\\.\\d+\\.\\d+");

    // A description may be damaged. A search still finds a field after a lost quote or brace, where a JSON parser gives
    // up.
    private static final Pattern STREAM_OF_GROUP = Pattern.compile("\"stream\":\"([-\\w]+)\"");
    private static final Pattern REPLICAS = Pattern.compile("\"num_replicas\":([1-5]),");
    private static final String DESCRIPTION = "meta.inf";

    /** Returns all folders of a store. */
    public static List<ReplicaFolder> in(Path store) throws IOException {
        List<ReplicaFolder> folders = new ArrayList<>();
        for (Path account : StoreFiles.list(store.resolve("jetstream"))) {
            for (Path group : liveFoldersIn(account.resolve("_js_"))) {
                folders.add(new ReplicaFolder(group, streamOf(group), true));
            }
            for (Path stream : liveFoldersIn(account.resolve("streams"))) {
                folders.add(new ReplicaFolder(stream, StoreFiles.nameOf(stream), false));
            }
        }
        return folders;
    }

    /** Returns the folder of one stream and that of its Raft group, as far as they exist. */
    public static List<ReplicaFolder> of(String stream, Path store) throws IOException {
        return in(store).stream().filter(folder -> folder.stream.equals(stream)).toList();
    }

    /** Leaves out what the server is deleting, or was when it was killed. It begins such a name with a dot. */
    private static List<Path> liveFoldersIn(Path directory) throws IOException {
        return StoreFiles.list(directory).stream()
                .filter(folder -> !StoreFiles.nameOf(folder).startsWith("."))
                .toList();
    }

    private static String streamOf(Path group) throws IOException {
        try {
            Matcher named = STREAM_OF_GROUP.matcher(descriptionIn(group));
            return named.find() ? named.group(1) : StoreFiles.nameOf(group);
        } catch (IOException e) {
            FileFault.ofReadError(e); // the scan of the folder reports it
            return StoreFiles.nameOf(group);
        }
    }

    private static String descriptionIn(Path folder) throws IOException {
        return new String(StoreFiles.read(folder.resolve(DESCRIPTION)), StandardCharsets.ISO_8859_1);
    }

    /** Returns the content of {@code meta.sum} for the description of a stream. */
    public static String checksumOf(String stream, byte[] description) {
        return HexFormat.of()
                .toHexDigits(Long.reverseBytes(new HighwayHash(stream).of(description, 0, description.length)));
    }

    /** Returns the size of the blocks. */
    public long bytes() throws IOException {
        return blocks().values().stream()
                .mapToLong(block -> block.toFile().length())
                .sum();
    }

    public boolean hasBlocks() throws IOException {
        return !blocks().isEmpty();
    }

    /** Returns the highest sequence that the index or the last block knows. */
    public long lastSequence() throws IOException, InterruptedException {
        BlockScan scan = new BlockScan(owner(), hasKeys());
        for (Map.Entry<Long, Path> block : blocks().descendingMap().entrySet()) {
            if (scan.highest() == 0) {
                scan.add(block.getValue(), block.getKey(), true, ReadListener.NONE);
            }
        }
        return Math.max(scan.highest(), index().map(StreamIndex::last).orElse(0L));
    }

    public boolean hasSnapshot() throws IOException {
        return StoreFiles.list(path.resolve("snapshots")).stream().anyMatch(ReplicaFolder::isSnapshot);
    }

    /** Returns whether this is a Raft folder whose server has a full vote. */
    public boolean hasRaftEntries() throws IOException {
        return isRaft && (hasSnapshot() || bytes() > 0);
    }

    /** Returns the configured number of replicas of a stream; the usual one if its description is damaged. */
    public int replicas() throws IOException {
        Matcher number = REPLICAS.matcher(descriptionIn(path));
        return number.find() && checkHeads().isEmpty() ? Integer.parseInt(number.group(1)) : 3;
    }

    /** Returns the name of the stream or the Raft group, from which the keys of its checksums are made. */
    public String owner() {
        return StoreFiles.nameOf(path);
    }

    NavigableMap<Long, Path> blocks() throws IOException {
        NavigableMap<Long, Path> blocks = new TreeMap<>();
        for (Path file : StoreFiles.list(path.resolve("msgs"))) {
            StoreFiles.blockNumber(file).ifPresent(number -> blocks.put(number, file));
        }
        return blocks;
    }

    static boolean isSnapshot(Path file) {
        return SNAPSHOT.matcher(StoreFiles.nameOf(file)).matches();
    }

    /** Returns whether the server acknowledges a record only once it is in these blocks. With replicas, Raft's log has it first. */
    public boolean isWrittenThrough() throws IOException {
        return descriptionIn(path).contains("\"num_replicas\":1,");
    }

    /** Returns whether a message replaces the earlier one of its subject. */
    public boolean hasKeys() throws IOException {
        return descriptionIn(path).contains("\"max_msgs_per_subject\":1,");
    }

    public Optional<StreamIndex> index() throws IOException {
        return StreamIndex.read(path.resolve("msgs").resolve(StreamIndex.FILE), owner());
    }

    /** Returns whether the index knows the last record. If not, a server that starts cuts each block off at its first bad record. */
    public boolean isIndexCurrent() throws IOException {
        byte[] index = StoreFiles.tail(path.resolve("msgs").resolve(StreamIndex.FILE), 2 * Long.BYTES);
        Map.Entry<Long, Path> last = blocks().lastEntry();
        return last != null
                && index.length == 2 * Long.BYTES
                && Arrays.equals(Arrays.copyOf(index, Long.BYTES), StoreFiles.tail(last.getValue(), Long.BYTES));
    }

    /** Checks the heads of the records in the last block. A server that starts reads them, and cuts it off at a bad one without a word. */
    public boolean hasSoundLastBlock() throws IOException {
        Map.Entry<Long, Path> last = blocks().lastEntry();
        if (last == null) {
            return false;
        }
        try (BlockReader reader = BlockReader.open(last.getValue(), owner(), last.getKey(), hasKeys())) {
            return reader.hasSoundHeads();
        }
    }

    /**
     * Returns whether a high bit of a sequence has flipped. A server that reads such a block makes an entry for each sequence in the gap,
     * and so hangs until the host's memory is used up. A {@linkplain #hasRunawayFirstRecord bad first record} counts too.
     */
    public boolean hasRunawaySequence() throws IOException {
        return hasRunawayFirstRecord() || anyBlock(BlockReader::hasRunawaySequence);
    }

    /**
     * Returns whether a block of a stream with high sequences has a bad record before its first live one. A server that cuts the block off
     * there lists all sequences from 1 on as lost.
     */
    public boolean hasRunawayFirstRecord() throws IOException {
        Optional<StreamIndex> high = index().filter(index -> index.last() > BlockReader.MAX_LISTABLE_SEQUENCE);
        return high.isPresent()
                && anyBlock(block -> Set.of(Kind.BAD, Kind.UNREADABLE)
                        .contains(block.nextLive(high.get().first())));
    }

    /**
     * Returns whether a stream with high sequences has a block without live records, as after the cut at a bad first record.
     * A whole stream can have such a block too.
     */
    public boolean mayHaveRunawayCut(long first, long last) throws IOException {
        return !isRaft
                && last > BlockReader.MAX_LISTABLE_SEQUENCE
                && anyBlock(block -> block.nextLive(first) == Kind.END);
    }

    @FunctionalInterface
    private interface BlockCondition {
        boolean holds(BlockReader block) throws IOException;
    }

    private boolean anyBlock(BlockCondition condition) throws IOException {
        for (Map.Entry<Long, Path> block : blocks().descendingMap().entrySet()) {
            try (BlockReader reader = BlockReader.open(block.getValue(), owner(), block.getKey(), hasKeys())) {
                if (condition.holds(reader)) {
                    return true;
                }
            } catch (NoSuchFileException trimmed) {
                // The server has deleted the block since it was listed.
            }
        }
        return false;
    }

    /** Checks the small files: the description of a stream, or the snapshots of a Raft group. */
    public List<FileFault> checkHeads() throws IOException {
        List<FileFault> faults = new ArrayList<>();
        if (isRaft) {
            for (Path snapshot : StoreFiles.list(path.resolve("snapshots"))) {
                byte[] bytes = isSnapshot(snapshot) ? StoreFiles.read(snapshot) : new byte[0];
                if (bytes.length > 0 && !new HighwayHash(owner()).isTrailerRight(bytes, 0, bytes.length)) {
                    faults.add(FileFault.withoutRecords("a snapshot has a wrong checksum"));
                }
            }
            return faults;
        }
        byte[] description = StoreFiles.read(path.resolve(DESCRIPTION));
        String stored = new String(StoreFiles.read(path.resolve("meta.sum")), StandardCharsets.ISO_8859_1);
        if (description.length > 0 && !stored.isEmpty() && !stored.strip().equals(checksumOf(stream, description))) {
            faults.add(new FileFault("its description has a wrong checksum", 1, Long.MAX_VALUE));
        }
        return faults;
    }

    /**
     * Checks all files.
     *
     * @param shortened the faults of blocks that are known to have lost their ends or to be gone, by their numbers
     */
    public BlockScan scan(Map<Long, String> shortened, ReadListener listener) throws IOException, InterruptedException {
        BlockScan scan = new BlockScan(owner(), hasKeys());
        checkHeads().forEach(scan::note);
        NavigableMap<Long, Path> blocks = blocks();
        shortened.keySet().forEach(number -> blocks.put(number, path.resolve("msgs/" + number + ".blk")));
        for (Map.Entry<Long, Path> block : blocks.entrySet()) {
            scan.add(block.getValue(), block.getKey(), block.getKey().equals(blocks.lastKey()), listener);
            Optional.ofNullable(shortened.get(block.getKey())).ifPresent(scan::breakOff);
        }
        scan.finish();
        return scan;
    }
}
