package io.unibus.node.disk;

import io.unibus.embeddednats.internal.RaftEnd;
import io.unibus.embeddednats.internal.ReadListener;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.protocol.JsonWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One folder of a stream on a stopped node, with what an operator needs to choose among those of all nodes.
 *
 * @param isSound whether it is in place, reads whole, and has no known damage
 * @param term the term of the last entry of a Raft folder; 0 for the stream's own folder
 * @param end the index of that entry, or the sequence of the last record
 */
public record StreamFolder(Path path, boolean isRaft, boolean isSound, long term, long end) {
    /** Reads the folders that are in place and those that are set aside. Leaves out a Raft folder without entries. Writes nothing. */
    public static List<StreamFolder> of(String stream, StoreGuard guard) throws IOException, InterruptedException {
        guard.damage().load();
        Optional<DamageEntry> known = guard.damage().find(stream);
        StoppedCheck check = StoppedCheck.of(guard.store());
        List<StreamFolder> folders = new ArrayList<>();
        for (ReplicaFolder folder : ReplicaFolder.of(stream, guard.store())) {
            boolean isSuspect = known.filter(entry ->
                            folder.isRaft() ? entry.hasRaftDamage() : entry.hasHole() && entry.phase() != Phase.COPYING)
                    .isPresent();
            folders.add(measure(
                    folder, !isSuspect && check.whole(folder, ReadListener.NONE).isEmpty()));
        }
        for (ReplicaFolder folder : guard.setAside().foldersOf(stream)) {
            folders.add(measure(folder, false));
        }
        return folders.stream()
                .filter(folder -> !folder.isRaft || folder.end > 0)
                .sorted(Comparator.comparing(StreamFolder::kind))
                .toList();
    }

    private static StreamFolder measure(ReplicaFolder folder, boolean isSound)
            throws IOException, InterruptedException {
        Path path = folder.path().toAbsolutePath().normalize();
        if (!folder.isRaft()) {
            return new StreamFolder(path, false, isSound, 0, folder.lastSequence());
        }
        RaftEnd last = RaftEnd.of(folder);
        return new StreamFolder(path, true, isSound, last.term(), last.index());
    }

    public String kind() {
        return isRaft ? "raft" : "stream";
    }

    public void writeFields(JsonWriter json) {
        json.field("kind", kind());
        json.field("sound", isSound);
        if (isRaft) {
            json.field("term", term);
        }
        json.field("end", end);
        json.field("folder", path.toString());
    }
}
