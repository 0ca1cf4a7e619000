package io.unibus.protocol.internal.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DurableFilesTest {
    @Test
    void aRewrittenFileIsPrivateWhateverDraftWasLeft(@TempDir Path directory) throws IOException {
        Path other = Files.writeString(directory.resolve("other"), "kept");
        Path draft = Files.createSymbolicLink(directory.resolve("note.tmp"), other);
        Path file = Files.writeString(directory.resolve("note"), "an older text");

        DurableFiles.rewritePrivate(file, "new".getBytes(UTF_8));

        assertThat(file).hasContent("new");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(other).hasContent("kept");
        assertThat(draft).doesNotExist();
    }

    @Test
    void aTakenNameIsNeverReplaced(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("key");
        Path draft = Files.writeString(directory.resolve("draft"), "second");
        DurableFiles.linkPrivate(file, "first".getBytes(UTF_8));

        assertThatThrownBy(() -> DurableFiles.linkPrivate(file, new byte[1]))
                .isInstanceOf(FileAlreadyExistsException.class);
        assertThatThrownBy(() -> DurableFiles.publish(draft, file)).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(file).hasContent("first");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("key", "draft");
    }

    @Test
    void aLockHasOneHolderAndFollowsNoLink(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("lock");
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        var access = FileAccess.ofPrivateFile(file);

        assertThatThrownBy(() -> FileLocks.tryLock(link, access)).isInstanceOf(IOException.class);
        assertThat(file).doesNotExist();
        try (FileChannel held = FileLocks.tryLock(file, access).orElseThrow()) {
            assertThat(FileLocks.tryLock(file, access)).isEmpty();
            assertThat(held.isOpen()).isTrue();
        }
    }
}
