package io.unibus.node.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditReaderTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void pagesHoldEachLineOnceAcrossBlocksFilesAndARotation() throws IOException {
        write("audit.log.1", 0, 1_000);
        write("audit.log", 1_000, 2_000);
        AuditReader.Page page = read(Optional.empty(), 170);
        Files.move(directory.resolve("audit.log.1"), directory.resolve("audit.log.2"));
        Files.move(directory.resolve("audit.log"), directory.resolve("audit.log.1"));
        write("audit.log", 2_000, 2_010);

        List<Long> all = new ArrayList<>(numbers(page));
        while (page.next().isPresent()) {
            page = read(page.next().map(next -> AuditReader.Cursor.parse(next.toString())), 830);
            all.addAll(numbers(page));
        }

        assertThat(all)
                .isEqualTo(
                        LongStream.range(0, 2_000).map(n -> 1_999 - n).boxed().toList());
    }

    @Test
    void searchEndsAfterItsBytesAndGoesOnFromThere() throws IOException {
        write("audit.log", 0, AuditReader.MAX_BYTES / 200);

        AuditReader.Page first = AuditReader.read(directory, Optional.empty(), line -> line.contains(":7,"), 10);
        AuditReader.Page second = AuditReader.read(directory, first.next(), line -> line.contains(":7,"), 10);

        assertThat(first.lines()).isEmpty();
        assertThat(numbers(second)).containsExactly(7L);
        assertThat(second.next()).isEmpty();
    }

    @Test
    void damagedLinesAndMarksAreSkipped() throws IOException {
        Files.write(
                directory.resolve("audit.log"),
                List.of(
                        line(1),
                        "{\"kind\":\"starts\"}",
                        "{\"kind\":\"cha",
                        "",
                        "x".repeat(200_000),
                        "{\"kind\":\"a\"},{\"kind\":\"b\"}",
                        line(2),
                        "{\"ti"));

        assertThat(numbers(read(Optional.empty(), 10))).containsExactly(2L, 1L);
    }

    @Test
    void missingLogAndCursorOfADeletedFileGiveNothing() throws IOException {
        assertThat(read(Optional.empty(), 10).lines()).isEmpty();
        write("audit.log", 0, 3);
        assertThat(read(Optional.of(AuditReader.Cursor.parse("abc-100")), 10).lines())
                .isEmpty();
        assertThatThrownBy(() -> AuditReader.Cursor.parse("../x")).isInstanceOf(MalformedException.class);
    }

    private AuditReader.Page read(Optional<AuditReader.Cursor> before, int limit) throws IOException {
        return AuditReader.read(directory, before, line -> true, limit);
    }

    private void write(String file, long from, long to) throws IOException {
        Files.write(
                directory.resolve(file),
                LongStream.range(from, to).mapToObj(AuditReaderTest::line).toList());
    }

    private static String line(long number) {
        return "{\"kind\":\"changed\",\"revision\":" + number + ",\"role\":\"" + "é".repeat(100) + "\"}";
    }

    private static List<Long> numbers(AuditReader.Page page) {
        return page.lines().stream()
                .map(line -> line.fields().requiredLong("revision"))
                .toList();
    }
}
