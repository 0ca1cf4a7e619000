package io.unibus.streams.history.queue;

import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueStream;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/** The positions that the checkpoints of one cut pin. A frame up to the cut that it does not pin is never pinned again. Immutable. */
public final class PinSet {
    private final long cut;
    private final long[] ascending;

    public PinSet(long cut, long... ascending) {
        this.cut = cut;
        this.ascending = ascending;
    }

    /** Reads the union of the pins of the newest checkpoints. */
    public static PinSet ofNewest(QueueCatalog catalog, QueueStream stream) {
        PinSet union = new PinSet(catalog.newest());
        for (StoredManifest manifest : StoredManifest.newest(catalog, stream)) {
            union = union.with(manifest);
        }
        return union;
    }

    private PinSet with(StoredManifest manifest) {
        LongStream.Builder added = LongStream.builder();
        manifest.read(
                pin -> {
                    if (!contains(pin)) {
                        added.add(pin);
                    }
                },
                file -> {});
        long[] all = LongStream.concat(Arrays.stream(ascending), added.build()).toArray();
        Arrays.sort(all);
        return new PinSet(cut, all);
    }

    boolean contains(long position) {
        return Arrays.binarySearch(ascending, position) >= 0;
    }

    /** Returns whether no frame from {@code first} through {@code last} is needed any more. */
    boolean frees(long first, long last) {
        return last <= cut && indexAfter(first - 1) == indexAfter(last);
    }

    /** Returns the first pins after a position, up to another. */
    public List<Long> next(long after, long through, int count) {
        return Arrays.stream(ascending, indexAfter(after), ascending.length)
                .limit(count)
                .filter(pin -> pin <= through)
                .boxed()
                .toList();
    }

    private int indexAfter(long position) {
        int found = Arrays.binarySearch(ascending, position);
        return found >= 0 ? found + 1 : -found - 1;
    }
}
