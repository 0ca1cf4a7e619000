package io.unibus.client.internal.queue.archive;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LeftJobCodec;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.file.FileReservation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads files of the archive, and keeps their heads and some of their bytes in memory, since a file never changes. Each method may wait
 * for a node, and returns empty if the file is gone, damaged or malformed. Thread-safe.
 */
public final class SegmentReader {
    /** Fetches one chunk of a stored file, or throws the refusal. */
    public interface ChunkSource {
        byte[] chunk(ArchiveFile file, int number);
    }

    private record Chunk(ArchiveFile file, int number) {}

    private final ChunkSource source;
    private final WeightedCache<ArchiveFile, List<JobBlock>> heads =
            new WeightedCache<>(Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 8));
    private final WeightedCache<Chunk, byte[]> chunks = new WeightedCache<>(8 << 20);
    private final WeightedCache<JobBlock, List<BlockEntry>> entries = new WeightedCache<>(4 << 20);

    public SegmentReader(ChunkSource source) {
        this.source = source;
    }

    /** Returns the blocks of a file, oldest first, for which it reads only the head. */
    public Optional<List<JobBlock>> blocksOf(ArchiveFile file) {
        return unlessLost(() -> heads.get(
                file,
                () -> SegmentFormat.decode(file.size(), (offset, length) -> read(file, offset, length)),
                blocks -> blocks.stream()
                        .mapToLong(block -> block.head().weight())
                        .sum()));
    }

    /** Returns the blocks of a file with their bytes. */
    public Optional<List<JobBlock>> wholeBlocksOf(ArchiveFile file) {
        return blocksOf(file)
                .flatMap(blocks ->
                        unlessLost(() -> blocks.stream().map(JobBlock::inMemory).toList()));
    }

    private byte[] read(ArchiveFile file, long offset, int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            long next = offset + bytes.position();
            int number = (int) (next / FileReservation.PLAIN_BYTES);
            int from = (int) (next % FileReservation.PLAIN_BYTES);
            byte[] chunk = chunks.get(new Chunk(file, number), () -> source.chunk(file, number), all -> all.length);
            bytes.put(chunk, from, Math.min(bytes.remaining(), chunk.length - from));
        }
        return bytes.array();
    }

    /** Returns the jobs of a block that may fit, in the order in which they have left the ledger. */
    public Optional<List<LedgerJob>> jobsIn(JobBlock block, BlockFilter clues) {
        return decode(block, entry -> clues.fit(entry.id()));
    }

    /** Returns those of these jobs that have no parent, and does not decode the others. */
    public Optional<List<LedgerJob>> rootsIn(JobBlock block, BlockFilter clues) {
        return decode(block, entry -> clues.fit(entry.id()) && !LeftJobCodec.isChild(entry.job()));
    }

    private Optional<List<LedgerJob>> decode(JobBlock block, Predicate<BlockEntry> isWanted) {
        return unlessLost(() -> entriesOf(block)
                .filter(isWanted)
                .map(entry -> LeftJobCodec.decode(entry.id(), entry.job()))
                .toList());
    }

    /** Returns the records that a file has of a job; also empty if it has no entry for that job. */
    public Optional<List<ArchivedRecord>> recordsIn(ArchiveFile file, LedgerJob job) {
        BlockFilter clues = BlockFilter.ANY.ids(List.of(job.id())).ended(job.ended(), job.ended());
        List<JobBlock> blocks = clues.fit(file) ? blocksOf(file).orElse(List.of()) : List.of();
        return unlessLost(() -> blocks.stream()
                        .filter(clues::fit)
                        .flatMap(this::entriesOf)
                        .filter(entry -> entry.id().equals(job.id()))
                        .findFirst()
                        .map(BlockEntry::decodeRecords))
                .flatMap(found -> found);
    }

    private Stream<BlockEntry> entriesOf(JobBlock block) {
        return entries.get(block, block::unpack, all -> block.head().rawBytes()).stream();
    }

    private static <T> Optional<T> unlessLost(Supplier<T> reading) {
        try {
            return Optional.of(reading.get());
        } catch (MalformedException | ProblemException e) {
            if (e instanceof ProblemException refusal
                    && (ClientFailures.isTransient(refusal) || !refusal.code().startsWith("file-"))) {
                throw refusal;
            }
            ClientLog.warn("a file of a queue''s archive cannot be read, so its jobs are missing: {0}", e.getMessage());
            return Optional.empty();
        }
    }
}
