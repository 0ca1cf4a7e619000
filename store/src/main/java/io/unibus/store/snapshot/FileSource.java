package io.unibus.store.snapshot;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The stored files of rooms, which are read in bounded memory. Not thread-safe. */
public interface FileSource {
    FileSource NONE = new FileSource() {
        @Override
        public long count() {
            return 0;
        }

        @Override
        public void forEach(BiConsumer<FileEntry, Chunks> action) {}
    };

    /** Returns the number of files when they were listed. */
    long count();

    /** Makes a pass over the files. The action need not read their chunks. */
    void forEach(BiConsumer<FileEntry, Chunks> action);

    /** Returns the rooms with a file that a pass could not read. */
    default List<HistoryFailure> failures() {
        return List.of();
    }

    /** Reads the chunks of one file in their order. They end early if it was deleted meanwhile, or has failed. */
    interface Chunks {
        Optional<byte[]> next();
    }
}
