package io.unibus.node.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import org.junit.jupiter.api.Test;

final class DamageEntryTest {
    @Test
    void lossThatAnEarlierReleaseHasStoredStaysALoss() {
        DamageEntry stored = DamageEntry.parse(JsonObject.parse("""
                {"stream":"s","found_at":"2027-01-04T10:00:00Z","phase":"damaged","lost":true,
                 "faults":[{"text":"a record fails its checksum","first":3,"last":4}]}""".getBytes(UTF_8)));

        assertThat(stored.phase()).isEqualTo(DamageEntry.Phase.LOST);
        assertThat(DamageEntry.parse(JsonObject.parse(JsonWriter.object(stored::writeFields))))
                .isEqualTo(stored);
    }
}
