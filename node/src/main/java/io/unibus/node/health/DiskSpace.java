package io.unibus.node.health;

import io.unibus.protocol.JsonWriter;
import java.io.File;
import java.nio.file.Path;
import java.util.Optional;

/** The space on the disk of a directory, in bytes. */
public record DiskSpace(long free, long total) {
    /** Returns the present space; empty on a file system that tells no sizes. */
    static Optional<DiskSpace> of(Path directory) {
        File file = directory.toFile();
        return Optional.of(new DiskSpace(file.getUsableSpace(), file.getTotalSpace()))
                .filter(space -> space.total() > 0);
    }

    public void writeFields(JsonWriter json) {
        json.field("free_bytes", free);
        json.field("total_bytes", total);
    }
}
