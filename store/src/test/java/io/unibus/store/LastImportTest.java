package io.unibus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LastImportTest {
    @Test
    void importCountsFromItsFinalPartOn() {
        LastImport first = new LastImport(1, Map.of());
        LastImport second = new LastImport(
                2, LongStream.range(0, 4_500).boxed().collect(Collectors.toMap(n -> new RoomId("room" + n), n -> n)));
        List<byte[]> parts = second.toParts();
        LastImport.Reader reader = new LastImport.Reader();

        first.toParts().forEach(reader::add);
        parts.subList(0, parts.size() - 1).forEach(reader::add);
        assertThat(reader.whole()).isEqualTo(first);
        reader.add(parts.get(parts.size() - 1));
        assertThat(reader.whole()).isEqualTo(second);
    }

    @Test
    void generationRisesUnlessAWrongClockHasMadeTheEarlierOne() {
        Instant now = Instant.parse("2027-01-01T00:00:00Z");
        long ofFasterHost = now.plusSeconds(5).toEpochMilli();

        assertThat(LastImport.generationAfter(ofFasterHost, now)).isGreaterThan(ofFasterHost);
        assertThat(LastImport.generationAfter(now.plus(Duration.ofDays(1)).toEpochMilli(), now))
                .isEqualTo(now.toEpochMilli());
    }
}
