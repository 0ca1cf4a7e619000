package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeapGrowthTest {
    @TempDir
    private Path store;

    @Test
    void storeIsAsLargeAsItsBlocks() throws IOException {
        assertThat(StoreSize.of(Optional.empty()).bytes()).isZero();
        writeBlock("1.blk", 4_096);
        writeBlock("2.blk", 1);
        assertThat(StoreSize.of(Optional.of(store)).bytes()).isEqualTo(4_097);
    }

    /** The server by itself would count what it has against three quarters of what is free. */
    @Test
    void storeCanGrowAfterARestartWithLittleFreeSpace() {
        assertThat(new StoreSize(9_000, 4_000).limit()).isEqualTo(12_000);
        assertThat(new StoreSize(0, 4_000).limit()).isEqualTo(3_000);
    }

    @Test
    void aLargeStoreMayBeReadForLonger() {
        assertThat(new StoreSize(8L << 30, 0).readingTime()).isBetween(Duration.ofMinutes(2), Duration.ofMinutes(4));
        assertThat(new StoreSize(1 << 20, 0).readingTime()).isZero();
    }

    @Test
    void valuesOfTheOperatorAreKept() {
        Map<String, String> operators = Map.of("GOGC", "200", "GOMEMLIMIT", "off");
        Map<String, String> environment = new TreeMap<>(operators);
        HeapGrowth.addTo(environment);
        assertThat(environment).isEqualTo(operators);
    }

    @Test
    void heapGrowsFreelyOnlyUpToHalfOfTheHostsMemory() {
        long total =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        Map<String, String> environment = new TreeMap<>();
        HeapGrowth.addTo(environment);
        assertThat(environment).containsEntry("GOGC", "50");
        assertThat(Long.parseLong(environment.getOrDefault("GOMEMLIMIT", "0")))
                .isBetween(Runtime.getRuntime().totalMemory() / 2, total / 2);
    }

    private void writeBlock(String name, long length) throws IOException {
        Path messages = Files.createDirectories(store.resolve("jetstream/CONTROL/streams/KV_rooms/msgs"));
        try (RandomAccessFile file = new RandomAccessFile(messages.resolve(name).toFile(), "rw")) {
            file.setLength(length);
        }
    }
}
