package io.unibus.node.disk;

import io.unibus.embeddednats.internal.BlockScan;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.protocol.BusSubjects;
import io.unibus.store.records.Bucket;
import io.unibus.streams.history.stream.StreamNames;
import java.util.List;
import java.util.stream.Stream;

/** The rules for damage that follow from the name of a stream. */
public final class StreamKinds {
    private StreamKinds() {}

    public static boolean isBucket(String stream) {
        return stream.startsWith("KV_");
    }

    /** Returns whether a stream holds the messages, jobs or files of rooms. */
    static boolean isOfRooms(String stream) {
        return StreamNames.roomOf(stream).isPresent()
                || StreamNames.shardOf(stream).isPresent()
                || StreamNames.OF_FILES.contains(stream);
    }

    /** Returns whether a loss could admit a revoked user or a removed member, so that nobody may accept it. */
    public static boolean decidesAccess(String stream) {
        return List.of(Bucket.USERS.stream(), Bucket.ROOMS.stream(), DamageEntry.DATABASE)
                .contains(stream);
    }

    /** Returns whether only the oldest records of a stream are ever deleted. */
    public static boolean isLog(String stream) {
        return BusSubjects.roomOfHistory(stream).isPresent();
    }

    /** Returns what a stream holds, as the words of a sentence. */
    public static String describe(String stream) {
        if (isBucket(stream)) {
            return "bucket " + stream.substring("KV_".length());
        }
        if (StreamNames.OF_FILES.contains(stream)) {
            return "the stored files";
        }
        if (StreamNames.roomOf(stream).isPresent()) {
            return isLog(stream) ? "the history" : "the queue's checkpoints";
        }
        if (StreamNames.shardOf(stream).isPresent()) {
            return "the shared histories";
        }
        return stream.equals(ReplicaFolder.META) ? "the cluster's list of streams" : stream;
    }

    /** Returns the faults of a scan, given the range of sequences that the folder should have. */
    public static List<FileFault> faultsOf(ReplicaFolder folder, BlockScan scan, long first, long last) {
        Stream<FileFault> gaps = folder.isRaft() || isLog(folder.stream()) ? scan.gaps().stream() : Stream.empty();
        return Stream.concat(
                        scan.faults().stream().map(fault -> fault.within(first, last)),
                        gaps.map(gap -> gap.within(first, last)).filter(FileFault::hasRecords))
                .toList();
    }

    /** Returns the faults of a folder as those of its stream. The sequences of a Raft log are not the stream's. */
    public static List<FileFault> ofStream(ReplicaFolder folder, List<FileFault> faults) {
        return faults.stream()
                .map(fault -> folder.isRaft() ? FileFault.withoutRecords(DamageEntry.IN_RAFT + fault.text()) : fault)
                .toList();
    }
}
