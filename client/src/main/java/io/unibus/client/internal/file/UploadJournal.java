package io.unibus.client.internal.file;

import java.nio.file.Path;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.nio.file.StandardCopyOption;
import io.unibus.protocol.RoomId;
import java.util.Optional;
import io.unibus.client.internal.queue.record.QueueId;
/** A private file with the descriptor of an unfinished upload. If it is lost, the upload begins anew with another key. */
record UploadJournal(Path file) {

    static UploadJournal of(Path directory, RoomId room, String name) {
        return new UploadJournal(directory.resolve(room + "." + QueueId.digestOf(name.getBytes(StandardCharsets.UTF_8))));
    }

    Optional<FileDescriptor> read() {
        try {
            return Optional.of(FileDescriptor.decode(Files.readAllBytes(file)));
        } catch (IOException | MalformedException e) {
            return Optional.empty();
        }
    }

    void write(FileDescriptor descriptor) throws IOException {
        Path draft = Files.createTempFile(Files.createDirectories(file.toAbsolutePath().getParent()), null, ".new");
        Files.move(Files.write(draft, descriptor.encode()), file, StandardCopyOption.ATOMIC_MOVE);
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }
}
