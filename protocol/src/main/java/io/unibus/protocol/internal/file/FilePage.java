package io.unibus.protocol.internal.file;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.util.List;
import java.util.Optional;

/**
 * Some of the files of a room, by ascending id.
 *
 * @param next the value of {@code after} for the next page; empty on the last one
 */
public record FilePage(List<FileStatus> files, Optional<FileId> next) {
    public static final int MAX_FILES = 100;

    public FilePage {
        files = List.copyOf(files);
    }

    public void writeFields(JsonWriter json) {
        json.array("files", files, FileStatus::writeFields);
        next.ifPresent(id -> json.field("next", id.hex()));
    }

    public static FilePage fromJson(JsonObject json) {
        return new FilePage(
                json.objects("files").stream().map(FileStatus::fromJson).toList(),
                json.string("next").map(FileId::new));
    }
}
