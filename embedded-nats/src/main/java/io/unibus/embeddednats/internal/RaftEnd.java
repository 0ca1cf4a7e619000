package io.unibus.embeddednats.internal;

import io.unibus.embeddednats.internal.BlockReader.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The last entry of a Raft folder. Of two logs, that with the higher term is the longer, and then that with the higher index. */
public record RaftEnd(long term, long index) {
    /** Reads the names of the snapshots, and the log. A bad record counts as one more entry of the term before it. */
    public static RaftEnd of(ReplicaFolder folder) throws IOException {
        RaftEnd snapshots = new RaftEnd(0, 0);
        for (Path file : StoreFiles.list(folder.path().resolve("snapshots"))) {
            if (ReplicaFolder.isSnapshot(file)) {
                String[] words = StoreFiles.nameOf(file).split("\\.", -1);
                snapshots = snapshots.orLater(new RaftEnd(Long.parseLong(words[1]), Long.parseLong(words[2])));
            }
        }
        RaftEnd log = snapshots;
        for (Map.Entry<Long, Path> block : folder.blocks().entrySet()) {
            try (BlockReader reader = BlockReader.open(block.getValue(), folder.owner(), block.getKey(), false)) {
                log = log.after(reader);
            }
        }
        return snapshots.orLater(log);
    }

    private RaftEnd after(BlockReader block) throws IOException {
        RaftEnd end = this;
        while (true) {
            Kind kind = block.next();
            if (kind == Kind.MESSAGE) {
                end = new RaftEnd(block.raftTerm(), block.sequence());
            } else if (kind == Kind.BAD || kind == Kind.UNREADABLE) {
                end = new RaftEnd(end.term, end.index + 1);
            }
            if (kind == Kind.UNREADABLE || kind == Kind.TORN || kind == Kind.END) {
                return end;
            }
        }
    }

    private RaftEnd orLater(RaftEnd other) {
        return other.term > term || (other.term == term && other.index > index) ? other : this;
    }
}
