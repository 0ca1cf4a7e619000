package io.unibus.client.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.StateDirectoryException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PositionFileTest {
    @TempDir
    private Path directory;

    @Test
    void thePlaceThatWasKeptLastIsRead() {
        try (PositionFile positions = PositionFile.open(directory, "room.billing", () -> {})) {
            assertThat(positions.read()).isEmpty();
            positions.write(new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE));
            positions.write(new MessagePosition(7, 3));
        }
        try (PositionFile positions = PositionFile.open(directory, "room.billing", () -> {})) {
            assertThat(positions.read()).contains(new MessagePosition(7, 3));
        }
    }

    @Test
    void firstPositionThatNeverReachedTheDiskIsNone() throws IOException {
        Files.write(directory.resolve("room.billing.position"), new byte[31]);
        try (PositionFile positions = PositionFile.open(directory, "room.billing", () -> {})) {
            assertThat(positions.read()).isEmpty();
            positions.write(new MessagePosition(7, 3));
            assertThat(positions.read()).contains(new MessagePosition(7, 3));
        }
    }

    @Test
    void aDamagedFileIsReported() throws IOException {
        Path file = directory.resolve("room.billing.position");
        for (String content :
                new String[] {"7 3\n", "0000000000000000007 000000000x\n", "0000000000000000007 0000000003\nx"}) {
            Files.writeString(file, content);
            try (PositionFile positions = PositionFile.open(directory, "room.billing", () -> {})) {
                assertThatExceptionOfType(StateDirectoryException.class)
                        .isThrownBy(positions::read)
                        .withMessageContaining("is damaged");
            }
        }
    }

    @Test
    void anchorIsKeptAndReadsAsAbsentWhenDamaged() throws IOException {
        byte[] anchor = {1, 2, 3, 4, 5};
        try (PositionFile positions = PositionFile.open(directory, "room.billing", () -> {})) {
            assertThat(positions.anchor()).isEmpty();
            positions.writeAnchor(new byte[20]);
            positions.writeAnchor(anchor);
        }
        Path file = directory.resolve("room.billing.anchor");
        try (PositionFile positions = PositionFile.open(directory, "room.billing", () -> {})) {
            assertThat(positions.anchor()).contains(anchor);
            byte[] whole = Files.readAllBytes(file);
            for (byte[] damaged : new byte[][] {{}, new byte[whole.length], Arrays.copyOf(whole, whole.length - 1)}) {
                Files.write(file, damaged);
                assertThat(positions.anchor()).isEmpty();
            }
        }
    }

    @Test
    void placesAreInTheOrderOfTheHistory() {
        assertThat(new MessagePosition(7, 3)).isGreaterThan(new MessagePosition(7, 2));
        assertThat(new MessagePosition(7, 3)).isLessThan(new MessagePosition(8, 0));
        assertThat(MessagePosition.endOf(7)).isGreaterThan(new MessagePosition(7, 1023));
    }
}
