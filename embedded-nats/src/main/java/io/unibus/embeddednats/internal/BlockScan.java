package io.unibus.embeddednats.internal;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/** The result of one pass over the blocks of a stream or a Raft log. A server may write and trim meanwhile. Not thread-safe. */
public final class BlockScan {
    private static final int PAGE = 4_096;
    private static final int MAX_FAULTS = 64;
    private static final String GAP = "records before ";

    private final String owner;
    private final boolean hasKeys;
    private final List<FileFault> faults = new ArrayList<>();
    private final List<FileFault> gaps = new ArrayList<>();
    private final Map<Long, BitSet> messages = new HashMap<>();
    private final LongStream.Builder subjects = LongStream.builder();
    private long keys;
    private long previous;
    private long highest;
    private long lastErased;

    /** The fault whose end the next whole record will show. */
    private Optional<String> open = Optional.empty();

    /** @param hasKeys whether a message replaces the earlier one of its subject, which leaves no tombstone */
    BlockScan(String owner, boolean hasKeys) {
        this.owner = owner;
        this.hasKeys = hasKeys;
    }

    /** Reads the next block, unless the server has just removed it. */
    void add(Path file, long number, boolean isLast, ReadListener listener) throws IOException, InterruptedException {
        try (BlockReader block = BlockReader.open(file, owner, number, hasKeys)) {
            try {
                read(block, "block " + number, isLast, listener);
            } catch (IOException e) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                breakOff("block " + number + " cannot be read (" + e.getMessage() + ")");
            }
        } catch (NoSuchFileException e) {
            // The counts of the server tell whether it was needed.
        }
    }

    private void read(BlockReader block, String name, boolean isLast, ReadListener listener)
            throws IOException, InterruptedException {
        boolean isFirst = true;
        while (true) {
            BlockReader.Kind kind = block.next();
            listener.read(block.length());
            switch (kind) {
                case MESSAGE, SKIP -> {
                    if (isFirst && kind == BlockReader.Kind.MESSAGE && previous > 0 && open.isEmpty()) {
                        noteGap(name, block.sequence());
                    }
                    isFirst = false;
                    accept(block, kind == BlockReader.Kind.MESSAGE);
                }
                case TOMBSTONE -> {
                    lastErased = Math.max(lastErased, block.sequence());
                    highest = Math.max(highest, block.sequence());
                    pageOf(block.sequence()).clear((int) (block.sequence() % PAGE));
                }
                case BAD -> breakOff("a record in " + name + " has a wrong checksum or length");
                case UNREADABLE, TORN, END -> {
                    if (kind == BlockReader.Kind.UNREADABLE || (kind == BlockReader.Kind.TORN && !isLast)) {
                        breakOff("the end of " + name + " cannot be read");
                    }
                    return;
                }
            }
        }
    }

    /** Notes a gap between two blocks. One within a block is the server's own work, when it has compacted the block. */
    private void noteGap(String block, long sequence) {
        if (sequence > previous + 1) {
            gaps.add(new FileFault(GAP + block + " are missing", previous + 1, sequence - 1));
        }
    }

    private void accept(BlockReader block, boolean isMessage) {
        close(block.sequence() - 1);
        previous = Math.max(previous, block.sequence());
        highest = Math.max(highest, previous);
        if (isMessage) {
            pageOf(block.sequence()).set((int) (block.sequence() % PAGE));
            if (hasKeys) {
                subjects.add(block.subjectHash());
            }
        }
    }

    private BitSet pageOf(long sequence) {
        return messages.computeIfAbsent(sequence / PAGE, page -> new BitSet());
    }

    /** Notes that records are lost from here up to the next whole one. */
    void breakOff(String fault) {
        open = open.or(() -> Optional.of(fault));
    }

    private void close(long last) {
        if (open.isPresent()) {
            FileFault fault = new FileFault(open.get(), previous + 1, last);
            if (faults.size() == MAX_FAULTS) {
                FileFault earlier = faults.remove(MAX_FAULTS - 1);
                fault = new FileFault(earlier.text(), earlier.first(), last);
            }
            faults.add(fault);
            open = Optional.empty();
        }
    }

    void note(FileFault fault) {
        faults.add(fault);
    }

    void finish() {
        close(Long.MAX_VALUE);
        long[] sorted = subjects.build().toArray();
        Arrays.sort(sorted);
        for (int index = 0; index < sorted.length; index++) {
            keys += index == 0 || sorted[index] != sorted[index - 1] ? 1 : 0;
        }
    }

    /** Returns the damage that the files show by themselves. A last block that ends within a record is none. */
    public List<FileFault> faults() {
        return List.copyOf(faults);
    }

    /** Returns the sequences that are missing between blocks. That is damage only where nothing deletes from the middle. */
    public List<FileFault> gaps() {
        return List.copyOf(gaps);
    }

    /** Returns whether a fault is one of {@link #gaps}, which remain after a server has noticed them. */
    public static boolean isGap(FileFault fault) {
        return fault.text().startsWith(GAP);
    }

    /** Returns the highest sequence that a tombstone deletes; 0 if there is none. */
    public long lastErased() {
        return lastErased;
    }

    /** Returns the highest sequence in the blocks, which a server keeps even if its message is gone. */
    public long highest() {
        return highest;
    }

    /** Returns an upper limit for the number of live messages in a range of sequences. */
    public long mostMessagesIn(long first, long last) {
        return Math.min(messagesIn(first, last), hasKeys ? keys : Long.MAX_VALUE);
    }

    /** Returns the number of whole messages in a range of sequences, including replaced and trimmed ones that are still there. */
    public long messagesIn(long first, long last) {
        return messages.entrySet().stream()
                .mapToLong(page -> page.getValue().stream()
                        .mapToLong(bit -> page.getKey() * PAGE + bit)
                        .filter(sequence -> sequence >= first && sequence <= last)
                        .count())
                .sum();
    }
}
