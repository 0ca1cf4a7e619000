package io.unibus.client.internal.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.runtime.WindowBudget;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ChunkWindowTest {
    private final WindowBudget budget = new WindowBudget();

    private ChunkWindow onLine(int roundTripMillis, long millisOfAChunk) {
        ChunkWindow window = new ChunkWindow(budget);
        for (int chunk = 0; chunk < 40; chunk++) {
            long millis = Math.max(roundTripMillis + millisOfAChunk, window.size() * millisOfAChunk);
            window.moved(Duration.ofMillis(millis).toNanos());
        }
        return window;
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 4", "50, 2, 32", "50, 10, 12", "20, 250, 4", "20, 2500, 1"})
    void followsTheLine(int roundTripMillis, long millisOfAChunk, int size) {
        assertThat(onLine(roundTripMillis, millisOfAChunk).size()).isEqualTo(size);
    }

    @Test
    void transfersShareTheirGrowthAndReturnItEvenIfAChunkEndsLater() {
        List<ChunkWindow> windows =
                Stream.generate(() -> onLine(50, 2)).limit(10).toList();
        assertThat(windows.stream().mapToInt(ChunkWindow::size).sum()).isLessThanOrEqualTo(10 * 4 + 32);

        windows.forEach(ChunkWindow::close);
        windows.forEach(window -> window.moved(Duration.ofMillis(52).toNanos()));

        assertThat(onLine(50, 2).size()).isEqualTo(32);
    }
}
