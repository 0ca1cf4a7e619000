package io.unibus.streams.history.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.impl.Headers;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShardRecordTest {
    private static final String STORED = "0101" + "0000000000000007" + "0000000000000001" + "0000000000000002"
            + "00000000000003e8" + "0000000000000064" + "00000028" + "00000000" + "2a";

    @Test
    void theStoredFormStaysReadable() {
        ShardRecord record = ShardRecord.parse(9, HexFormat.of().parseHex(STORED));
        assertThat(record.mark()).isEqualTo(new RecordMark(9, 7, 1, 2, 1_000, 100, 40, false));
        assertThat(record.message().data()).containsExactly(42);
        assertThat(HexFormat.of().formatHex(record.toBytes())).isEqualTo(STORED);
    }

    @Test
    void otherFormsAreRefused() {
        for (String other : List.of("", "02" + STORED.substring(2), STORED.replace("000000002a", "000000022a"))) {
            assertThatThrownBy(() -> ShardRecord.parse(9, HexFormat.of().parseHex(other)))
                    .isInstanceOf(StreamUnavailableException.class);
        }
    }

    @Test
    void noHeaderOfTracingReachesAReceipt() {
        Headers headers = new Headers()
                .add("Nats-Trace-Dest", "_SHARD.0.other")
                .add("nats-trace-only", "true")
                .add("Kept", "yes");
        assertThat(PeerMessage.of(headers, new byte[0]).headers().keySet()).containsExactly("Kept");
    }
}
