package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskRecordFileTest {
    @TempDir
    Path directory;

    @Test
    void aNewDirectoryGetsAnIdThatStays() throws IOException {
        DiskRecord made = DiskRecordFile.open(directory, false).record();

        assertThat(made.disk()).matches("[0-9a-f]{32}");
        assertThat(made.cluster()).isEmpty();
        assertThat(directory.resolve("cluster.json")).content().startsWith("{\"format_version\":1,");
        assertThat(DiskRecordFile.open(directory, true).record()).isEqualTo(made);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("cluster.json"))))
                .isEqualTo("rw-------");
    }

    @Test
    void recordOfAServingNodeIsReadBack() {
        DiskRecordFile file = DiskRecordFile.open(directory, false);
        Instant created = Instant.parse("2026-12-01T10:00:00.123456789Z");
        Bootstrap.Opened opened = new Bootstrap.Opened(3, "x", Map.of("UNIBUS_rooms", created), Duration.ZERO);

        file.update(record -> record.serving("n1", opened, new ClusterAdmission("x", false, Set.of("a", "b", "c"))));
        file.update(record -> record.withRecordLevel(4));

        DiskRecord read = DiskRecordFile.open(directory, true).record();
        assertThat(read).isEqualTo(file.record());
        assertThat(read.served()).isTrue();
        assertThat(read.nodes()).isEqualTo(3);
        assertThat(read.buckets()).containsExactly(Map.entry("UNIBUS_rooms", created));
        assertThat(read.recordLevel()).isEqualTo(4);
        assertThat(read.joined("y").recordLevel()).isZero();
        assertThat(read.joined("x")).isEqualTo(read);
        assertThat(read.joined("y").served()).isFalse();
    }

    @Test
    void directoryOfAnEarlierBuildCountsAsServed() {
        DiskRecord record = DiskRecordFile.open(directory, true).record();

        assertThat(record.cluster()).isEqualTo(Optional.of(DiskRecord.UNNAMED));
        assertThat(record.served()).isTrue();
    }

    @Test
    void damagedRecordIsRefusedAndNotReplaced() throws IOException {
        Files.writeString(directory.resolve("cluster.json"), "{");

        assertThatThrownBy(() -> DiskRecordFile.open(directory, true))
                .isInstanceOf(BootstrapException.class)
                .hasMessageContaining("cannot be read");
    }
}
