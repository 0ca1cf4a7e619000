package io.unibus.streams.history.queue;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.internal.queue.QueueSizes;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueCatalog.Checkpoint;
import io.unibus.streams.history.stream.QueueCatalog.Upload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The space that a queue may take on a node, and what is dropped to stay within it. An upload is never refused for space. */
public record QueueAllowance(QueueSizes sizes) {
    static final int MAX_CHECKPOINTS = 32;
    static final int MAX_UPLOADS = 32;

    /** The base and the newest two. */
    private static final int PROTECTED_POSITIONS = 3;

    public static QueueAllowance of(HistoryPolicy policy) {
        return new QueueAllowance(QueueSizes.of(policy));
    }

    /** Adds or advances an upload, and drops the other uploads with the least progress until it fits. */
    QueueCatalog admit(QueueCatalog catalog, Upload upload) {
        QueueCatalog next = catalog.withUpload(upload);
        while (next.uploads().size() > MAX_UPLOADS || next.bytes() > sizes.partBytes()) {
            Upload least = next.uploads().stream()
                    .filter(other -> !other.equals(upload))
                    .min(Comparator.comparingLong(Upload::bytes))
                    .orElseThrow();
            next = next.withoutUpload(least.upload().id());
        }
        return next;
    }

    /** Adds a checkpoint, and thins all out until they fit. */
    QueueCatalog add(QueueCatalog catalog, Checkpoint added) {
        List<Checkpoint> all = new ArrayList<>(catalog.checkpoints());
        all.add(catalog.at(added.position()).isEmpty() ? added.widenedBy(1) : added);
        all.sort(Comparator.comparingLong(Checkpoint::position));
        while (all.size() > MAX_CHECKPOINTS || bytesOf(all.stream()) > PROTECTED_POSITIONS * sizes.uploadBytes()) {
            int index = all.indexOf(leastUseful(all));
            long span = all.remove(index).span();
            if (index < all.size()) {
                all.set(index, all.get(index).widenedBy(span));
            }
        }
        return catalog.withCheckpoints(all);
    }

    /** Returns a checkpoint whose loss leaves one at the oldest position, and at each of the newest two. */
    private static Checkpoint leastUseful(List<Checkpoint> all) {
        List<Long> positions = all.stream().map(Checkpoint::position).distinct().toList();
        if (positions.size() <= PROTECTED_POSITIONS) {
            return leastUsefulRival(all);
        }
        List<Long> between = positions.subList(1, positions.size() - 2);
        return IntStream.range(0, all.size())
                .boxed()
                .filter(index -> between.contains(all.get(index).position()))
                .min(Comparator.comparingLong(index -> gapWithout(all, index)))
                .map(all::get)
                .orElseThrow();
    }

    private static long gapWithout(List<Checkpoint> all, int index) {
        Checkpoint checkpoint = all.get(index);
        return checkpoint.position() == all.get(index - 1).position()
                ? 0
                : checkpoint.span() + all.get(index + 1).span();
    }

    /** Chooses among those that share a position. The uploader with the most there loses one, so none can push out the others. */
    private static Checkpoint leastUsefulRival(List<Checkpoint> all) {
        return all.stream()
                .filter(checkpoint -> countAlike(all, checkpoint, StoredCheckpoint::position) > 1)
                .max(Comparator.<Checkpoint>comparingLong(
                                checkpoint -> countAlike(all, checkpoint, StoredCheckpoint::uploader))
                        .thenComparingLong(checkpoint -> countAlike(all, checkpoint, StoredCheckpoint::digest))
                        .thenComparingLong(checkpoint -> checkpoint.upload().size()))
                .orElseThrow();
    }

    private static long countAlike(List<Checkpoint> all, Checkpoint one, Function<StoredCheckpoint, Object> field) {
        return all.stream()
                .filter(other -> other.position() == one.position()
                        && field.apply(other.name()).equals(field.apply(one.name())))
                .count();
    }

    private static long bytesOf(Stream<Checkpoint> checkpoints) {
        return checkpoints.mapToLong(checkpoint -> checkpoint.upload().size()).sum();
    }
}
