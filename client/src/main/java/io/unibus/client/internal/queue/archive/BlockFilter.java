package io.unibus.client.internal.queue.archive;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.JobTerms;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The traits that a lookup knows of the jobs that it wants. A clue is 24 bits of an id, a key or another trait, and the head of each block lists
 * those of its jobs. So clues rule blocks out, and the jobs of the others must still be tested. Immutable.
 */
public final class BlockFilter {
    /** The filter that rules out no block. */
    public static final BlockFilter ANY = new BlockFilter(List.of(), List.of(), 0, Long.MAX_VALUE);

    private static final int BYTES = BlockHead.CLUE_BYTES;

    private static final int DIGITS = 2 * BYTES;
    private static final int MASK = (1 << (Byte.SIZE * BYTES)) - 1;
    private static final String ERROR = "error";

    /** Ascending sets, of each of which a job has one clue: as that of its id, or as that of any trait. */
    private final List<int[]> ids;

    private final List<int[]> traits;
    private final long earliest;
    private final long latest;

    private BlockFilter(List<int[]> ids, List<int[]> traits, long earliest, long latest) {
        this.ids = ids;
        this.traits = traits;
        this.earliest = earliest;
        this.latest = latest;
    }

    static int of(BinaryId id) {
        return (int) (id.high() >>> (Long.SIZE - Byte.SIZE * BYTES));
    }

    private static int of(String trait, String value) {
        CRC32C sum = new CRC32C();
        sum.update((trait + " " + value).getBytes(StandardCharsets.UTF_8));
        return (int) sum.getValue() & MASK;
    }

    /** Passes on the clues of a job, apart from that of its id. */
    static void traitsOf(LedgerJob job, IntConsumer clues) {
        JobTerms terms = job.terms();
        BiConsumer<String, String> trait = (name, value) -> {
            if (!value.isEmpty()) {
                clues.accept(of(name, value));
            }
        };
        trait.accept("service", terms.service());
        trait.accept("state", job.status().name());
        trait.accept("key", terms.givenKey());
        trait.accept("group", terms.group());
        trait.accept("tenant", terms.team().tenant());
        trait.accept(
                "parent", job.origin().map(origin -> origin.parent().toString()).orElse(""));
        terms.team().tags().forEach((name, value) -> trait.accept("tag", name + "=" + value));
        trait.accept(ERROR, job.code().isEmpty() && job.failures().isEmpty() ? "" : ERROR);
    }

    public BlockFilter ids(Collection<BinaryId> wanted) {
        return new BlockFilter(with(ids, wanted.stream().mapToInt(BlockFilter::of)), traits, earliest, latest);
    }

    /** @param digits six or more hexadecimal ones */
    public BlockFilter idPrefix(String digits) {
        return new BlockFilter(
                with(ids, IntStream.of(HexFormat.fromHexDigits(digits, 0, DIGITS))), traits, earliest, latest);
    }

    public BlockFilter service(String service) {
        return anyOf("service", Stream.of(service));
    }

    public BlockFilter states(Collection<LedgerJob.Status> states) {
        return anyOf("state", states.stream().map(LedgerJob.Status::name));
    }

    /** @param key as the program gave it */
    public BlockFilter key(String key) {
        return anyOf("key", Stream.of(key));
    }

    /** Requires a key, or an id that begins with six or more hexadecimal digits. */
    public BlockFilter keyOrIdPrefix(String key, String digits) {
        IntStream either = IntStream.of(of("key", key), HexFormat.fromHexDigits(digits, 0, DIGITS));
        return new BlockFilter(ids, with(traits, either), earliest, latest);
    }

    public BlockFilter group(String group) {
        return anyOf("group", Stream.of(group));
    }

    public BlockFilter parents(Collection<BinaryId> parents) {
        return anyOf("parent", parents.stream().map(BinaryId::toString));
    }

    public BlockFilter tenant(String tenant) {
        return anyOf("tenant", Stream.of(tenant));
    }

    public BlockFilter tag(String name, String value) {
        return anyOf("tag", Stream.of(name + "=" + value));
    }

    public BlockFilter anyError() {
        return anyOf(ERROR, Stream.of(ERROR));
    }

    /** Requires an end between two times, or at one of them. */
    public BlockFilter ended(long first, long last) {
        return new BlockFilter(ids, traits, first, last);
    }

    private BlockFilter anyOf(String trait, Stream<String> values) {
        return new BlockFilter(ids, with(traits, values.mapToInt(value -> of(trait, value))), earliest, latest);
    }

    private static List<int[]> with(List<int[]> sets, IntStream added) {
        return Stream.concat(sets.stream(), Stream.<int[]>of(added.sorted().toArray()))
                .toList();
    }

    public boolean fit(ArchiveFile file) {
        return overlap(file.firstEnd(), file.lastEnd());
    }

    public boolean fit(JobBlock block) {
        BlockHead head = block.head();
        return overlap(head.firstEnd(), head.lastEnd())
                && Stream.concat(ids.stream(), traits.stream()).allMatch(set -> intersect(set, head.clues()));
    }

    boolean fit(BinaryId id) {
        for (int[] set : ids) {
            if (Arrays.binarySearch(set, of(id)) < 0) {
                return false;
            }
        }
        return true;
    }

    private boolean overlap(long firstEnd, long lastEnd) {
        return firstEnd <= latest && lastEnd >= earliest;
    }

    private static boolean intersect(int[] one, int[] other) {
        return one.length > other.length
                ? intersect(other, one)
                : Arrays.stream(one).anyMatch(clue -> Arrays.binarySearch(other, clue) >= 0);
    }
}
