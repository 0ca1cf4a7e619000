package io.unibus.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class SortedListMapTest {
    private final TreeMap<Integer, String> model = new TreeMap<>(Map.of(1, "a", 3, "b", 5, "c"));
    private final SortedMap<Integer, String> map = SortedListMap.copyOf(model.descendingMap());

    @Test
    void answersLikeATreeInNaturalOrder() {
        assertThat(map).containsExactlyEntriesOf(model).isEqualTo(model).hasSameHashCodeAs(model);
        assertThat(List.of(map.firstKey(), map.lastKey())).containsExactly(1, 5);
        for (int key = 0; key <= 6; key++) {
            assertThat(map.get(key)).isEqualTo(model.get(key));
            assertThat(map.containsKey(key)).isEqualTo(model.containsKey(key));
            assertThat(map.headMap(key)).isEqualTo(model.headMap(key));
            assertThat(map.tailMap(key)).isEqualTo(model.tailMap(key));
            assertThat(map.subMap(key, key + 3)).isEqualTo(model.subMap(key, key + 3));
        }
    }

    @Test
    void neverChanges() {
        model.clear();
        assertThatThrownBy(() -> map.put(2, "d")).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> map.remove(1)).isInstanceOf(UnsupportedOperationException.class);
        assertThat(map).hasSize(3);
    }
}
