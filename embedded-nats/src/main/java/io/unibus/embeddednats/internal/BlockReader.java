package io.unibus.embeddednats.internal;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reads the records of a block, and checks each. Used by one thread, which closes it.
 *
 * <p>A record has its length (4 bytes, whose top bit announces headers), sequence (8), time (8), the length of its subject (2), the
 * subject, the length of its headers (4, only with headers), headers, data and checksum (8). Numbers are little endian. The checksum
 * covers all but the three lengths. A wrong length of the subject or the headers shows only in the bytes at which these parts end.
 */
@SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
final class BlockReader implements AutoCloseable {
    enum Kind {
        MESSAGE,
        /** Stands for one or more sequences that this replica was told to leave out, up to its own. */
        SKIP,
        /** Deletes an earlier message, or keeps the last sequence of an empty stream. */
        TOMBSTONE,
        /** A record with a wrong checksum. */
        BAD,
        /** The rest of the block is no record. */
        UNREADABLE,
        /** The block ends within a record, as after a kill or during a write, or a power cut has left zeros in it. */
        TORN,
        END
    }

    /** A server's list of this many lost sequences takes 256 MiB. */
    static final long MAX_LISTABLE_SEQUENCE = 1 << 25;

    private static final int PAGE_BYTES = 4_096;
    private static final int HEAD_BYTES = 22;
    private static final int LEADER_ID_BYTES = 8;
    private static final int MIN_BYTES = HEAD_BYTES + Long.BYTES;
    private static final int MAX_BYTES = 32 << 20;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final long MAX_HARMLESS_GAP = 1 << 20;
    private static final long SKIP_BIT = 1L << 63;
    private static final long TOMBSTONE_BIT = 1L << 62;
    private static final int END_OF_HEADERS = 0x0a0d0a0d;

    /** True for a stream to which only nodes write, so that all headers are regular. */
    private final boolean hasKeys;

    private final Path file;
    private final String owner;
    private final long number;
    private final int size;
    private final InputStream in;
    private final HighwayHash hash;
    private long left;
    private ByteBuffer record = littleEndian(new byte[1024]);
    private int length;
    private long sequence;
    private long highest;
    private boolean hasDamage;
    private long time;
    private long subjectHash;

    private BlockReader(InputStream in, int size, Path file, String owner, long number, boolean hasKeys) {
        this.file = file;
        this.owner = owner;
        this.number = number;
        this.size = size;
        this.hasKeys = hasKeys;
        this.in = in;
        this.left = size;
        this.hash = hashOf(owner, number);
    }

    /** Opens a block of a stream or a Raft log. What is appended later is not read. */
    static BlockReader open(Path file, String owner, long number, boolean hasKeys) throws IOException {
        InputStream in = Files.newInputStream(file);
        try {
            int size = in.available();
            return new BlockReader(
                    new BufferedInputStream(in, Math.max(1, Math.min(size, BUFFER_BYTES))),
                    size,
                    file,
                    owner,
                    number,
                    hasKeys);
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /** Returns a record of the kind {@link Kind#SKIP} for a block. */
    static byte[] skipRecord(String owner, long number, long sequence, long time) {
        ByteBuffer skip = littleEndian(new byte[MIN_BYTES]);
        skip.putInt(MIN_BYTES).putLong(sequence | SKIP_BIT).putLong(time).putShort((short) 0);
        return skip.putLong(hashOf(owner, number).of(skip.array(), 4, 20)).array();
    }

    private static HighwayHash hashOf(String owner, long number) {
        return new HighwayHash(owner + "-" + number);
    }

    /** Reads the next record. Nothing follows {@link Kind#UNREADABLE}, {@link Kind#TORN} and {@link Kind#END}. */
    Kind next() throws IOException {
        return next(false);
    }

    /**
     * Returns whether lengths and sequences are right up to the end. It is several times as fast as a full check, since it trusts each
     * record whose sequence follows the one before.
     */
    boolean hasSoundHeads() throws IOException {
        while (true) {
            Kind kind = next(sequence > 0);
            if (kind != Kind.MESSAGE && kind != Kind.SKIP && kind != Kind.TOMBSTONE) {
                return kind == Kind.END;
            }
        }
    }

    /** Reads past tombstones, and past the whole records before the first sequence of the stream. */
    Kind nextLive(long first) throws IOException {
        Kind kind = next();
        while (kind == Kind.TOMBSTONE || ((kind == Kind.MESSAGE || kind == Kind.SKIP) && sequence < first)) {
            kind = next();
        }
        return kind;
    }

    /** Returns whether a bad record claims a sequence far beyond the one before it. */
    boolean hasRunawaySequence() throws IOException {
        long previous = 0;
        while (true) {
            Kind kind = next(sequence > 0);
            if (kind == Kind.MESSAGE || kind == Kind.SKIP) {
                previous = sequence;
            } else if (kind == Kind.BAD && previous > 0 && sequence - previous > MAX_HARMLESS_GAP) {
                return true;
            } else if (kind != Kind.BAD && kind != Kind.TOMBSTONE) {
                return false;
            }
        }
    }

    private Kind next(boolean trustsSuccessor) throws IOException {
        int start = (int) (size - left);
        Kind kind = read(trustsSuccessor);
        if (kind == Kind.MESSAGE || kind == Kind.SKIP) {
            highest = Math.max(highest, sequence);
        } else if ((kind == Kind.BAD || kind == Kind.UNREADABLE) && !hasDamage) {
            hasDamage = !isLastBlock() || !isTornAt(start);
            return hasDamage ? kind : Kind.TORN;
        }
        return kind;
    }

    private boolean isLastBlock() throws IOException {
        return StoreFiles.list(file.resolveSibling(".")).stream()
                .noneMatch(other -> StoreFiles.blockNumber(other).orElse(0L) > number);
    }

    /** Returns whether the bad record just read is a write that was never completed, and that a server drops without harm. */
    private boolean isTornAt(int start) throws IOException {
        long expected = highest > 0 ? highest + 1 : sequence;
        Optional<StreamIndex> index = StreamIndex.read(file.resolveSibling(StreamIndex.FILE), owner);
        boolean wasStored = index.filter(it -> it.last() >= expected).isPresent();
        boolean isRunaway = sequence - expected > MAX_HARMLESS_GAP
                || index.filter(it -> it.last() > MAX_LISTABLE_SEQUENCE && highest < it.first())
                        .isPresent();
        byte[] block = StoreFiles.read(file);
        return !wasStored
                && !isRunaway
                && block.length == size
                && hasUnwrittenPart(block, start, start + length)
                && !hasRecordAfter(block, start, expected);
    }

    /** Returns whether a record ends in zeros, or has a page of them. A few zeros do not count, since chance makes them too. */
    private static boolean hasUnwrittenPart(byte[] block, int start, int end) {
        for (int page = start - start % PAGE_BYTES; page < end; page += PAGE_BYTES) {
            int from = Math.max(page, start);
            int to = Math.min(page + PAGE_BYTES, block.length);
            if (to - from >= HEAD_BYTES && isZero(block, from, to)) {
                return true;
            }
        }
        return isZero(block, end - Integer.BYTES, block.length);
    }

    private static boolean isZero(byte[] bytes, int from, int to) {
        return IntStream.range(from, to).allMatch(at -> bytes[at] == 0);
    }

    private boolean hasRecordAfter(byte[] block, int start, long expected) {
        ByteBuffer numbers = littleEndian(block);
        long limit = expected == 0 ? Long.MAX_VALUE : expected + MAX_LISTABLE_SEQUENCE; // spares most checksums
        for (int at = start + MIN_BYTES; at <= block.length - MIN_BYTES; at++) {
            int bytes = numbers.getInt(at) & Integer.MAX_VALUE;
            if (bytes >= MIN_BYTES
                    && bytes <= block.length - at
                    && (numbers.getLong(at + 4) & ~(SKIP_BIT | TOMBSTONE_BIT)) <= limit
                    && isWhole(littleEndian(Arrays.copyOfRange(block, at, at + bytes)), bytes)) {
                return true;
            }
        }
        return false;
    }

    private Kind read(boolean trustsSuccessor) throws IOException {
        length = 0;
        if (left == 0) {
            return Kind.END;
        }
        if (!readUpTo(HEAD_BYTES)) {
            return Kind.TORN;
        }
        int announced = record.getInt(0) & Integer.MAX_VALUE;
        if (announced < MIN_BYTES || announced > MAX_BYTES || !readUpTo(announced)) {
            return judgeRest(announced);
        }
        long marked = record.getLong(4);
        if (trustsSuccessor
                && marked == sequence + 1
                && Short.toUnsignedInt(record.getShort(20))
                        <= length - MIN_BYTES - (record.getInt(0) < 0 ? Integer.BYTES : 0)) {
            sequence = marked;
            return Kind.MESSAGE;
        }
        sequence = marked & ~(SKIP_BIT | TOMBSTONE_BIT);
        time = record.getLong(12);
        if (!isWhole(record, length)) {
            return Kind.BAD;
        }
        return (marked & TOMBSTONE_BIT) != 0 ? Kind.TOMBSTONE : marked > 0 ? Kind.MESSAGE : Kind.SKIP;
    }

    /** Reads on until the record has a length, and returns false if the block ends before. */
    private boolean readUpTo(int wanted) throws IOException {
        int end = (int) Math.min(wanted, length + left);
        if (end > record.capacity()) {
            record = littleEndian(Arrays.copyOf(record.array(), end));
        }
        int read = in.readNBytes(record.array(), length, end - length);
        left = read < end - length ? 0 : left - read;
        length += read;
        return length == wanted;
    }

    /** Tells an unfinished write from a wrong length: only after the latter does the block still end with a whole record. */
    private Kind judgeRest(int announced) throws IOException {
        readUpTo(MAX_BYTES);
        byte[] rest = Arrays.copyOf(record.array(), length);
        if (announced < MIN_BYTES || announced > MAX_BYTES) {
            return isZero(rest, 0, rest.length) ? Kind.TORN : Kind.UNREADABLE; // zeros follow a power cut
        }
        return endsWithRecord(rest) || (rest.length >= MIN_BYTES && isWhole(littleEndian(rest), rest.length))
                ? Kind.UNREADABLE
                : Kind.TORN;
    }

    private boolean endsWithRecord(byte[] bytes) {
        ByteBuffer numbers = littleEndian(bytes);
        for (int at = bytes.length - MIN_BYTES; at >= 0; at--) {
            int size = bytes.length - at;
            if ((numbers.getInt(at) & Integer.MAX_VALUE) == size
                    && isWhole(littleEndian(Arrays.copyOfRange(bytes, at, bytes.length)), size)) {
                return true;
            }
        }
        return false;
    }

    /** Checks a record. It moves the parts that the checksum covers together, and so destroys the head. */
    private boolean isWhole(ByteBuffer whole, int size) {
        byte[] bytes = whole.array();
        int subject = Short.toUnsignedInt(whole.getShort(20));
        int shift = whole.getInt(0) < 0 ? Integer.BYTES : 0;
        int content = size - MIN_BYTES - subject - shift;
        if (content < 0 || (shift > 0 && Integer.compareUnsigned(whole.getInt(HEAD_BYTES + subject), content) > 0)) {
            return false;
        }
        int headersEnd = shift == 0 ? 0 : HEAD_BYTES + subject + shift + whole.getInt(HEAD_BYTES + subject);
        if (hasKeys && shift > 0 && whole.getInt(headersEnd - Integer.BYTES) != END_OF_HEADERS) {
            return false;
        }
        subjectHash = 0;
        for (int at = HEAD_BYTES; at < HEAD_BYTES + subject; at++) {
            if (bytes[at] <= ' ' || bytes[at] == '{' || bytes[at] == '"') {
                return false;
            }
            subjectHash = (subjectHash ^ bytes[at]) * 0x9e3779b97f4a7c15L;
            subjectHash ^= subjectHash >>> 29;
        }
        System.arraycopy(bytes, HEAD_BYTES, bytes, HEAD_BYTES + shift, subject);
        System.arraycopy(bytes, 4, bytes, 6 + shift, 2 * Long.BYTES);
        return hash.isTrailerRight(bytes, 6 + shift, size);
    }

    long sequence() {
        return sequence;
    }

    long time() {
        return time;
    }

    /** Returns the term of an entry of a Raft log. Such a record has no subject, and its data begins with the leader's id and the term. */
    long raftTerm() {
        return record.getLong(HEAD_BYTES + LEADER_ID_BYTES);
    }

    long subjectHash() {
        return subjectHash;
    }

    /** Returns the number of bytes that the last call of {@link #next} has read. */
    int length() {
        return length;
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
