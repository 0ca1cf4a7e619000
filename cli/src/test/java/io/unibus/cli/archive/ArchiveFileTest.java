package io.unibus.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.internal.inspect.StoryFeed;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArchiveFileTest {
    private static final StoryFeed.Gap GAP =
            new StoryFeed.Gap(StoryFeed.GapReason.TRIMMED, Instant.EPOCH, Instant.EPOCH);

    private final Path path;

    ArchiveFileTest(@TempDir Path directory) {
        this.path = directory.resolve("jobs.jsonl");
    }

    /** Opens the file, writes to it, and returns the cursor at which it went on. */
    private Optional<String> run(Consumer<ArchiveFile> writes) {
        try (ArchiveFile file = ArchiveFile.open(path)) {
            Optional<String> cursor = file.resume();
            writes.accept(file);
            return cursor;
        }
    }

    @Test
    void goesOnAfterTheLastWholeLineWhereverAWriteWasTorn() throws IOException {
        run(file -> List.of("a", "b").forEach(cursor -> file.skipped(GAP, cursor)));
        String whole = Files.readString(path);
        String first = StoryLines.of(GAP, "a");

        for (int length = 0; length < whole.length(); length++) {
            Files.writeString(path, whole.substring(0, length));
            String last = length == whole.length() - 1 ? "b" : length >= first.length() - 1 ? "a" : "";
            String kept = Map.of("", "", "a", first, "b", whole).get(last);

            assertThat(run(file -> file.skipped(GAP, "c")).orElse("")).isEqualTo(last);
            assertThat(Files.readString(path)).isEqualTo(kept + StoryLines.of(GAP, "c"));
        }
        Files.writeString(path, first + "{\"id\":\"" + "x".repeat(200_000));
        assertThat(run(file -> {})).contains("a");
    }

    @Test
    void onlyTheUserCanReadTheArchiveAndItsBookmark() throws IOException {
        run(file -> {
            file.skipped(GAP, "a");
            file.flush("after a");
        });

        for (Path each : List.of(path, path.resolveSibling("jobs.jsonl.cursor"))) {
            assertThat(Files.getPosixFilePermissions(each)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void bookmarkCountsAfterItsOwnLineAndAfterARotation() throws IOException {
        run(file -> {
            file.skipped(GAP, "a");
            file.flush("after a");
        });

        assertThat(run(file -> file.skipped(GAP, "b"))).contains("after a");
        assertThat(run(file -> file.flush("after b"))).contains("b");
        Files.delete(path);
        assertThat(run(file -> {})).contains("after b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\r", "\n", "\r\n", "\n\n", "\r\n\r\n", "  \n\t\n ", "\n\n{\"id\":\"1", "\n\0\0"})
    void keepsTheLastLineHoweverItWasSaved(String ending) throws IOException {
        run(file -> {
            file.skipped(GAP, "a");
            file.flush("after a");
        });
        for (String beginning : List.of("", "\ufeff", "\n", StoryLines.of(GAP, "earlier") + "\r\n")) {
            String text = beginning + StoryLines.of(GAP, "a").strip();
            Files.writeString(path, text + ending);

            assertThat(run(file -> file.skipped(GAP, "b"))).contains("after a");
            assertThat(Files.readString(path))
                    .isEqualTo(text + (ending.startsWith("\r\n") ? "\r\n" : "\n") + StoryLines.of(GAP, "b"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufeff", "\n", "\ufeff\r\n\r\n", "\ufeff{\"id"})
    void emptiedFileGoesOnFromASavedBookmark(String text) throws IOException {
        Files.writeString(path, text);
        Files.writeString(path.resolveSibling("jobs.jsonl.cursor"), "\ufeffa\r\nafter a\r\n\r\n");

        assertThat(run(file -> file.skipped(GAP, "a"))).contains("after a");
        assertThat(Files.readString(path)).isEqualTo(StoryLines.of(GAP, "a"));
        assertThat(run(file -> {})).contains("after a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"create", "nocreate", "compress", "copytruncate"})
    void goesOnInTheNewFileAfterARotation(String mode) throws IOException {
        Path old = path.resolveSibling("jobs.1");
        try (ArchiveFile file = ArchiveFile.open(path)) {
            assertThat(file.resume()).isEmpty();
            file.skipped(GAP, "a");
            file.flush("after a");
            switch (mode) {
                case "create" -> Files.createFile(Files.move(path, old).resolveSibling(path));
                case "nocreate" -> Files.move(path, old);
                case "compress" -> Files.delete(Files.copy(path, old).resolveSibling(path));
                default -> Files.writeString(Files.copy(path, old).resolveSibling(path), "");
            }
            file.skipped(GAP, "b");
            file.flush("after b");
        }

        assertThat(Files.readString(old)).isEqualTo(StoryLines.of(GAP, "a"));
        assertThat(Files.readString(path)).isEqualTo(StoryLines.of(GAP, "b"));
        assertThat(run(file -> {})).contains("after b");
    }

    @Test
    void idleArchiveLocksTheNewFileAfterARotation() throws IOException {
        try (ArchiveFile file = ArchiveFile.open(path)) {
            assertThat(file.resume()).isEmpty();
            file.skipped(GAP, "a");
            file.flush("after a");
            Files.createFile(Files.move(path, path.resolveSibling("jobs.1")).resolveSibling(path));

            file.flush("after a");

            try (FileChannel other = FileChannel.open(path, StandardOpenOption.WRITE)) {
                assertThatThrownBy(other::tryLock).isInstanceOf(OverlappingFileLockException.class);
            }
        }
        assertThat(path).isEmptyFile();
        assertThat(run(file -> {})).contains("after a");
    }

    @Test
    void lineThatARotationMayHaveMissedIsRepeatedBeforeTheBookmarkMoves() throws IOException {
        try (ArchiveFile file = ArchiveFile.open(path)) {
            assertThat(file.resume()).isEmpty();
            file.skipped(GAP, "a");
            file.flush("after a");
            file.skipped(GAP, "b");
            Files.delete(path);
            file.flush("after b");
        }

        assertThat(Files.readString(path)).isEqualTo(StoryLines.of(GAP, "b"));
        assertThat(run(file -> {})).contains("after b");
    }

    @Test
    void lineStaysWholeIfTheFileIsTruncatedWhileItIsWritten() throws IOException {
        String half = "x".repeat(100_000);
        AtomicBoolean isFirst = new AtomicBoolean(true);
        try (ArchiveChannel channel = ArchiveChannel.open(path);
                FileChannel rotation = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.append(pieces -> {
                pieces.accept(half);
                if (isFirst.getAndSet(false)) {
                    assertThatCode(() -> rotation.truncate(0)).doesNotThrowAnyException();
                }
                pieces.accept(half + "\n");
            });
        }

        assertThat(Files.readString(path)).isEqualTo(half + half + "\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"id\": \"1\", \"story\": [], \"cursor\": \"a/b\"}",
                "{\"cursor\":\"a/b\",\"id\":\"1\",\"story\":[{\"cursor\":\"other\"}]}",
                "{\"id\":\"1\",\"story_missing\":0,\"cursor\":\"a/b\"}",
                "{\"id\":\"1\",\"story\":[],\"cursor\":\"a\\/b\"}",
                "{\"cursor\":\"a/b\",\"gap\":\"trimmed\"}"
            })
    void goesOnAfterALineInAnotherSpelling(String line) throws IOException {
        for (String text : List.of(line, "\ufeff" + line, StoryLines.of(GAP, "earlier") + line)) {
            for (String ending : List.of("", "\n", "\n{\"id\":\"2\",\"headers\":{\"cursor\":\"torn\"}")) {
                Files.writeString(path, text + ending);

                assertThat(run(file -> file.skipped(GAP, "c"))).contains("a/b");
                assertThat(Files.readString(path)).isEqualTo(text + "\n" + StoryLines.of(GAP, "c"));
            }
        }
    }

    @Test
    void lineBreakThatIsRemovedFromAnOpenFileComesBack() throws IOException {
        try (ArchiveFile file = ArchiveFile.open(path)) {
            assertThat(file.resume()).isEmpty();
            Files.writeString(path, StoryLines.of(GAP, "a").strip());
            file.skipped(GAP, "b");
        }

        assertThat(Files.readString(path)).isEqualTo(StoryLines.of(GAP, "a") + StoryLines.of(GAP, "b"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "notes",
                "notes\nmore",
                "{\"cursor\": \"a\"}\n",
                "{\"id\":\"1\"}",
                "{\"id\":\"1\"}\n",
                "],\"cursor\":\"a\"}\nnote"
            })
    void leavesAnotherFileUnchanged(String text) throws IOException {
        Files.writeString(path, text);

        assertThatThrownBy(() -> run(file -> {})).hasMessageContaining("name a new file");
        assertThat(Files.readString(path)).isEqualTo(text);
    }
}
