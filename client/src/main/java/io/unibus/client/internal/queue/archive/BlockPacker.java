package io.unibus.client.internal.queue.archive;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;

/** Compresses entries into blocks. Not thread-safe. */
final class BlockPacker {
    /** The size after which a block takes no further entry. A lookup inflates a whole one. */
    private static final int BLOCK_BYTES = 128 << 10;

    /** The share of its size that a block of random bytes keeps at least, also in base 64. */
    private static final double NOISE_SHARE = 0.7;

    private final List<JobBlock> blocks = new ArrayList<>();
    private final ByteArrayOutputStream raw = new ByteArrayOutputStream();
    private IntStream.Builder clues = IntStream.builder();
    private LongSummaryStatistics ends = new LongSummaryStatistics();
    private LongSummaryStatistics positions = new LongSummaryStatistics();
    private long packedBytes;

    /** The last block was noise, in which the search for repetitions takes longest, and finds none. */
    private boolean followsNoise;

    /** @param traits passes on the clues of the entry, apart from that of its id */
    void add(BlockEntry entry, LedgerJob job, Consumer<IntConsumer> traits) {
        raw.writeBytes(entry.encode());
        clues.add(BlockFilter.of(entry.id()));
        traits.accept(clues);
        ends.accept(job.ended());
        positions.accept(job.endPosition());
        if (raw.size() >= BLOCK_BYTES) {
            endBlock();
        }
    }

    private void endBlock() {
        byte[] packed = deflated();
        BlockHead head = new BlockHead(
                ends.getMin(),
                ends.getMax(),
                positions.getMin(),
                positions.getMax(),
                raw.size(),
                packed.length,
                clues.build().sorted().distinct().toArray());
        blocks.add(new JobBlock(head, () -> packed));
        packedBytes += packed.length;
        followsNoise = packed.length > NOISE_SHARE * raw.size();
        raw.reset();
        clues = IntStream.builder();
        ends = new LongSummaryStatistics();
        positions = new LongSummaryStatistics();
    }

    private byte[] deflated() {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        deflater.setStrategy(followsNoise ? Deflater.HUFFMAN_ONLY : Deflater.DEFAULT_STRATEGY);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(packed, deflater, 16 << 10)) {
            raw.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
        return packed.toByteArray();
    }

    /** Returns the size of its finished blocks. */
    long packedBytes() {
        return packedBytes;
    }

    List<JobBlock> finish() {
        if (raw.size() > 0) {
            endBlock();
        }
        return List.copyOf(blocks);
    }
}
