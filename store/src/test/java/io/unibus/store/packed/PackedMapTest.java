package io.unibus.store.packed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PackedMapTest {
    private final PackedMap map = new PackedMap();
    private final TreeMap<String, byte[]> model = new TreeMap<>();

    /** The longest values are longer than a page. */
    @ParameterizedTest
    @ValueSource(ints = {1, 200, 5_000})
    void answersLikeATreeWhileItGrowsAndShrinks(int longestValue) {
        Random random = new Random(longestValue);
        for (int percentOfPuts : new int[] {90, 0, 50}) {
            for (int step = 0; step < 2_000; step++) {
                String key = "schl\u00fcssel-" + random.nextInt(400);
                assertThat(map.get(key).orElse(null)).isEqualTo(model.get(key));
                if (random.nextInt(100) < percentOfPuts) {
                    byte[] value = new byte[random.nextInt(longestValue)];
                    random.nextBytes(value);
                    map.put(key, value);
                    model.put(key, value);
                } else {
                    map.remove(key);
                    model.remove(key);
                }
                if (step % 200 == 0) {
                    assertSameEntriesAfter(key);
                }
            }
            assertSameEntriesAfter("");
            assertThat(map.size()).isEqualTo(model.size());
        }
    }

    private void assertSameEntriesAfter(String key) {
        assertThat(comparable(map.after(key))).isEqualTo(comparable(model.tailMap(key, false).entrySet().stream()));
    }

    private static List<Map.Entry<String, ByteBuffer>> comparable(Stream<Map.Entry<String, byte[]>> entries) {
        return entries.map(entry -> Map.entry(entry.getKey(), ByteBuffer.wrap(entry.getValue())))
                .toList();
    }
}
